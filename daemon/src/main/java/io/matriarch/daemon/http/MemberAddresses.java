package io.matriarch.daemon.http;

import io.matriarch.engine.config.value.HostPort;
import io.matriarch.engine.model.ApplicationName;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.ElectionReport;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.MemberReport;
import io.matriarch.engine.port.PostgresStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The addresses of the members, as far as this member knows them. A member key can expire during a
 * DCS outage, so the failsafe key and the saved term count too.
 */
record MemberAddresses(MemberReport report) {
    private static final Logger LOG = LoggerFactory.getLogger(MemberAddresses.class);

    /** Host names and IP addresses. */
    List<String> hosts() {
        Stream<String> published =
                members()
                        .flatMap(
                                member ->
                                        Stream.of(
                                                member.apiUrl(),
                                                member.connUrl(),
                                                member.placement()
                                                        .raftAddress()
                                                        .map("raft://"::concat)))
                        .flatMap(Optional::stream)
                        .flatMap(url -> host(url).stream());
        return Stream.concat(published, replicationClients()).toList();
    }

    /** The member of this name, if the address of its REST API is known. */
    Optional<Member> named(String name) {
        return members()
                .filter(it -> it.name().equals(name) && it.apiUrl().isPresent())
                .findFirst();
    }

    private Stream<Member> members() {
        Optional<ClusterView> view = report.lastView();
        Stream<Member> withKey = view.stream().flatMap(it -> it.members().values().stream());
        Stream<Member> inTerm =
                report.election().flatMap(ElectionReport::term).map(Term::addresses).stream()
                        .flatMap(it -> it.values().stream());
        Stream<Member> inFailsafeKey =
                view.map(ClusterView::failsafe).orElse(Map.of()).entrySet().stream()
                        .map(it -> Member.answeringAt(it.getKey(), Optional.of(it.getValue())));
        return Stream.concat(withKey, Stream.concat(inTerm, inFailsafeKey));
    }

    /** A host with several addresses may connect from one that it does not publish. */
    private Stream<String> replicationClients() {
        List<String> names = members().map(it -> ApplicationName.of(it.name())).toList();
        return report.local().flatMap(LocalState::status).map(PostgresStatus::senders).stream()
                .flatMap(List::stream)
                .filter(row -> names.contains(String.valueOf(row.get("application_name"))))
                .flatMap(row -> Stream.ofNullable(row.get("client_addr")))
                .map(String::valueOf);
    }

    private static Optional<String> host(String url) {
        try {
            return Optional.of(HostPort.ofUrl(url, 0).asciiHost()).filter(it -> !it.isBlank());
        } catch (IllegalArgumentException e) {
            LOG.debug("ignoring invalid member address {}", url, e);
            return Optional.empty();
        }
    }
}
