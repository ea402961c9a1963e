package io.matriarch.engine.rest;

import io.matriarch.engine.api.StatusDocument;
import io.matriarch.engine.client.RestClient;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.model.Tags;
import io.matriarch.engine.port.FailsafeQuestion;
import io.matriarch.engine.port.PeerPort;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.engine.port.WalOffer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks members by {@code GET /patroni}; any number of them at the same time. A member with the
 * address {@code tcp://host:port} counts as responding, with PostgreSQL stopped, if it accepts a
 * connection.
 */
public final class PeerProbe implements PeerPort {
    private static final Logger LOG = LoggerFactory.getLogger(PeerProbe.class);
    private static final int OK = 200;
    private static final int FAILSAFE_OFF = 502;
    private static final String WARM_UP_STATUS = "{\"xlog\":{},\"patroni\":{},\"matriarch\":{}}";
    private static final PeerStatus PORT_OPEN =
            new PeerStatus(false, false, Lsn.ZERO, 0, Tags.NONE, false);

    private final Scheduler scheduler;
    private final Supplier<RestClient> client;
    private final Offers offers;
    private final FailsafeTokens tokens;
    private final Set<String> told = ConcurrentHashMap.newKeySet();

    /** See {@link WalTransfer#offer}. */
    public interface Offers {
        CompletableFuture<Optional<String>> offer(Member standby, WalOffer offer, Duration budget);
    }

    /** A probe that offers no WAL. */
    public PeerProbe(Scheduler scheduler, Supplier<RestClient> client) {
        this(
                scheduler,
                client,
                (standby, offer, budget) ->
                        CompletableFuture.completedFuture(
                                Optional.of("this client does not send WAL")));
    }

    /**
     * @param client asked for anew for each probe, because a reload may replace it
     */
    public PeerProbe(Scheduler scheduler, Supplier<RestClient> client, Offers offers) {
        this.scheduler = scheduler;
        this.client = client;
        this.offers = offers;
        this.tokens = new FailsafeTokens(client);
        // The first use of the codec takes about 0.1 s, which must not delay an election.
        CompletableFuture.runAsync(
                () -> status(new RestResponse(OK, WARM_UP_STATUS)), ForkJoinPool.commonPool());
    }

    /** Those of the requests of {@link #plead}. */
    public FailsafeTokens tokens() {
        return tokens;
    }

    @Override
    public void probe(Member member, Duration budget, Consumer<Optional<PeerStatus>> to) {
        ask(member, budget).thenAccept(answer -> scheduler.execute(() -> to.accept(answer)));
    }

    @Override
    public void offerWal(
            Member standby, WalOffer offer, Duration budget, Consumer<Optional<String>> to) {
        offers.offer(standby, offer, budget)
                .thenAccept(failure -> scheduler.execute(() -> to.accept(failure)));
    }

    @Override
    public void plead(
            String apiUrl, FailsafeQuestion question, Duration budget, Consumer<Word> to) {
        tokens.send(apiUrl, body(question), budget)
                .thenApply(response -> word(question, response))
                .exceptionally(
                        failure -> {
                            LOG.debug(
                                    "no response to the failsafe request from {}", apiUrl, failure);
                            return Word.NONE;
                        })
                .thenAccept(word -> scheduler.execute(() -> to.accept(word)));
    }

    private static String body(FailsafeQuestion question) {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("name", question.leader());
        body.put("conn_url", question.connUrl());
        body.put("api_url", question.apiUrl());
        Map<String, Object> slots = new LinkedHashMap<>();
        question.slots().forEach((name, position) -> slots.put(name, position.bytes()));
        body.put("slots", slots);
        question.reliance().ifPresent(time -> body.put("lease_ms", time.toMillis()));
        question.path().ifPresent(path -> body.put("path", path));
        question.member().ifPresent(name -> body.put("member", name));
        return Json.compact(body);
    }

    private static Word word(FailsafeQuestion question, RestResponse answer) {
        if (answer.status() == OK && answer.body().equals("Accepted")) {
            Optional<String> sender = answer.header(FailsafeQuestion.RECIPIENT_HEADER);
            Optional<Lsn> position = answer.header("lsn").flatMap(PeerProbe::position);
            return new Word(
                    true, "", position, sender.isPresent() && sender.equals(question.recipient()));
        }
        return answer.status() == FAILSAFE_OFF
                ? Word.refusal("has failsafe_mode off")
                : Word.refusal(
                        "responded with "
                                + answer.status()
                                + " "
                                + answer.body().lines().findFirst().orElse(""));
    }

    private static Optional<Lsn> position(String text) {
        return text.matches("[0-9]{1,18}")
                ? Optional.of(new Lsn(Long.parseLong(text)))
                : Optional.empty();
    }

    /** The same, for a caller on another thread; never completes exceptionally. */
    public CompletableFuture<Optional<PeerStatus>> ask(Member member, Duration budget) {
        if (member.hasOnlyPort()) {
            return TcpProbe.connects(member.apiUrl().get(), budget)
                    .thenApply(open -> open ? Optional.of(PORT_OPEN) : Optional.empty());
        }
        if (!isAskable(member)) {
            tell(member);
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return client.get()
                .sendAsync("GET", member.apiUrl().get(), "/patroni", Optional.empty(), budget)
                .thenApply(PeerProbe::status)
                .exceptionally(
                        failure -> {
                            LOG.debug("member {} did not respond", member.name(), failure);
                            return Optional.empty();
                        });
    }

    /**
     * Whether there is an address at which the member could answer. One without is not dead: nobody
     * can know what it has.
     */
    public boolean isAskable(Member member) {
        return member.apiUrl().filter(RestClient::isValidUrl).isPresent();
    }

    /** Once for each wrong address; a member that has published nothing yet is no news. */
    private void tell(Member member) {
        member.apiUrl()
                .filter(url -> told.add(member.name() + " " + url))
                .ifPresent(
                        url ->
                                LOG.warn(
                                        "cannot get the WAL position of member {}: its REST API"
                                                + " address {} is invalid; correct"
                                                + " restapi.connect_address in its configuration",
                                        member.name(),
                                        url));
    }

    private static Optional<PeerStatus> status(RestResponse answer) {
        return answer.status() == OK
                ? answer.as(StatusDocument.class).flatMap(StatusDocument::peerStatus)
                : Optional.empty();
    }
}
