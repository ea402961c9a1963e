package io.matriarch.conformance.clock;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.spi.Dcs;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Calendar;
import java.util.Date;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class ShiftedClassLoaderTest {
    /** Reads the wall clock in each common way, in milliseconds. */
    public static final class Readings implements Supplier<List<Long>> {
        @Override
        public List<Long> get() {
            LongSupplier reference = System::currentTimeMillis;
            return List.of(
                    System.currentTimeMillis(),
                    reference.getAsLong(),
                    Instant.now().toEpochMilli(),
                    Clock.systemUTC().millis(),
                    Clock.systemDefaultZone().millis(),
                    InstantSource.system().millis(),
                    OffsetDateTime.now().toInstant().toEpochMilli(),
                    ZonedDateTime.now(ZoneOffset.UTC).toInstant().toEpochMilli(),
                    LocalDateTime.now(ZoneOffset.UTC).toInstant(ZoneOffset.UTC).toEpochMilli(),
                    new Date().getTime(),
                    Calendar.getInstance().getTimeInMillis());
        }
    }

    @Test
    void aCopyReadsAClockThatIsAhead() throws ReflectiveOperationException {
        ClassLoader loader = new ShiftedClassLoader(getClass().getClassLoader());
        Supplier<?> copy =
                (Supplier<?>)
                        loader.loadClass(Readings.class.getName()).getConstructor().newInstance();
        long ahead = ShiftedTime.AHEAD.toMillis();

        long before = System.currentTimeMillis();
        List<?> readings = (List<?>) copy.get();
        long after = System.currentTimeMillis();

        assertThat(readings)
                .isNotEmpty()
                .allSatisfy(
                        millis ->
                                assertThat((Long) millis).isBetween(before + ahead, after + ahead));
        assertThat(loader.loadClass(Dcs.class.getName())).isSameAs(Dcs.class);
    }
}
