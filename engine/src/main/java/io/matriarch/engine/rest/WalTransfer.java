package io.matriarch.engine.rest;

import io.matriarch.engine.api.DocumentCodec;
import io.matriarch.engine.api.HandoverDocuments;
import io.matriarch.engine.client.NoResponseException;
import io.matriarch.engine.client.RestClient;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.WalPosition;
import io.matriarch.engine.port.HandoverWal;
import io.matriarch.engine.port.MemberControl.Reply;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.WalOffer;
import io.matriarch.engine.port.WalSource;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Both ends of the WAL transfer in a crash handover. The leader sends {@code POST /handover}, and
 * the successor reads the WAL with {@code POST /handover-wal} before it responds. {@link
 * MembershipProof} protects the requests and the WAL. Thread-safe.
 */
public final class WalTransfer {
    private static final int OK = 200;
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(3);
    private static final int WARM_UP_BYTES = 1 << 16;
    private static final String WRONG_PROOF =
            "the proof of membership is wrong; scope and"
                    + " postgresql.authentication.replication.password must be the same on all"
                    + " members";

    private final String scope;
    private final String me;
    private final Supplier<PostgresConfig> config;
    private final Supplier<RestClient> client;
    private final HandoverWal wal;

    /** The open offers of this member, by nonce. */
    private final Map<String, Sent> sent = new ConcurrentHashMap<>();

    /** The offers that this member has not responded to yet. */
    private final Map<WalOffer, MembershipProof> received = new ConcurrentHashMap<>();

    private record Sent(MembershipProof proof, WalPosition end) {}

    /** A request is refused. The message is for the operator. */
    public static final class Refusal extends Exception {
        private static final long serialVersionUID = 1;
        private final int status;

        private Refusal(int status, String reason) {
            super(reason);
            this.status = status;
        }

        public Reply reply() {
            return new Reply(status, getMessage());
        }
    }

    /**
     * @param me the name of this member
     */
    public WalTransfer(
            String scope,
            String me,
            Supplier<PostgresConfig> config,
            Supplier<RestClient> client,
            HandoverWal wal) {
        this.scope = scope;
        this.me = me;
        this.config = config;
        this.client = client;
        this.wal = wal;
    }

    /** Loads the ciphers and the codecs, which takes too long for the HA loop or an outage. */
    public static void warmUp() {
        WalPosition end = new WalPosition(Branch.FIRST, new Lsn(1));
        for (Record request :
                List.of(
                        new HandoverDocuments.Offer("", end, "", ""),
                        new HandoverDocuments.Read("", "", 0, 0, ""))) {
            DocumentCodec.parse(request.getClass(), DocumentCodec.text(request));
        }
        new MembershipProof("warm-up", "", UUID.randomUUID().toString())
                .encrypt(List.of(), new byte[WARM_UP_BYTES]);
    }

    /**
     * On the leader: serves the WAL until the standby responds or the time is up. Does not block.
     *
     * @return empty if the standby has the WAL, and otherwise the reason
     */
    public CompletableFuture<Optional<String>> offer(
            Member standby, WalOffer offer, Duration budget) {
        String nonce = UUID.randomUUID().toString();
        MembershipProof proof;
        String url = standby.apiUrl().orElse("");
        try {
            if (!url.startsWith("https:")) {
                checkClearText(standby.name());
            }
            proof = proof(nonce);
        } catch (Refusal e) {
            return CompletableFuture.completedFuture(Optional.of(e.getMessage()));
        }
        String body =
                DocumentCodec.text(
                        new HandoverDocuments.Offer(
                                offer.leader(),
                                offer.end(),
                                nonce,
                                proof.sign(offerFields(offer, standby.name()))));
        sent.put(nonce, new Sent(proof, offer.end()));
        return client.get()
                .sendAsync("POST", url, "/handover", Optional.of(body), budget)
                .handle(
                        (response, failure) -> {
                            sent.remove(nonce);
                            return failure == null
                                    ? failure(response)
                                    : Optional.of(describe(failure));
                        });
    }

    private static Optional<String> failure(RestResponse response) {
        return switch (response.status()) {
            case OK -> Optional.empty();
            case 501 -> Optional.of("its daemon does not support the crash handover");
            case 503 -> Optional.of(firstLine(response));
            default -> Optional.of(describe(response));
        };
    }

    /**
     * On the successor: handles {@code POST /handover}.
     *
     * @param fetch completes when the fetch has ended
     */
    public CompletionStage<Reply> accept(
            Map<String, Object> body, Function<WalOffer, CompletionStage<Reply>> fetch)
            throws Refusal {
        HandoverDocuments.Offer request = parse(HandoverDocuments.Offer.class, body);
        WalOffer offer = new WalOffer(request.leader(), request.end());
        MembershipProof proof = proof(request.nonce());
        if (!proof.verifies(request.proof(), offerFields(offer, me))) {
            throw new Refusal(403, WRONG_PROOF);
        }
        if (received.putIfAbsent(offer, proof) != null) {
            throw new Refusal(503, "it is already fetching WAL");
        }
        return fetch.apply(offer).whenComplete((reply, failure) -> received.remove(offer));
    }

    /**
     * On the leader: handles {@code POST /handover-wal}. Reads the disk, and returns encrypted WAL.
     */
    public byte[] read(Map<String, Object> body) throws Refusal {
        HandoverDocuments.Read request = parse(HandoverDocuments.Read.class, body);
        Sent offer = sent.get(request.nonce());
        if (offer == null) {
            throw new Refusal(409, "no such WAL offer is open");
        }
        List<Object> fields = readFields(request.segment(), request.offset(), request.length());
        if (!offer.proof().verifies(request.proof(), fields)) {
            throw new Refusal(403, WRONG_PROOF);
        }
        try {
            int length = Math.toIntExact(request.length());
            return offer.proof()
                    .encrypt(
                            fields,
                            wal.read(offer.end(), request.segment(), request.offset(), length));
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new Refusal(400, e.getMessage());
        } catch (IOException e) {
            throw new Refusal(503, "could not read WAL: " + ErrorText.of(e));
        }
    }

    /** On the successor: reads from the address in the leader's member key. */
    public Optional<WalSource> source(PostgresAction.FetchOfferedWal action) {
        Member leader = action.leader();
        return Optional.ofNullable(received.get(new WalOffer(leader.name(), action.end())))
                .map(proof -> new LeaderSource(leader.name(), leader.apiUrl().orElse(""), proof));
    }

    /**
     * Refuses a REST API without TLS if the configuration encrypts replication. A recorded proof
     * would let an eavesdropper test guesses of the replication password.
     */
    public void checkClearText() throws Refusal {
        checkClearText(me);
    }

    private void checkClearText(String member) throws Refusal {
        if (config.get().encryptsReplication()) {
            throw new Refusal(
                    403,
                    "replication is encrypted, but the REST API of %s is not; set restapi.certfile"
                            .formatted(member));
        }
    }

    private MembershipProof proof(String nonce) throws Refusal {
        Optional<String> password =
                config.get().replication().password().filter(it -> !it.isEmpty());
        if (password.isEmpty()) {
            throw new Refusal(
                    403,
                    me
                            + " has no secret that proves membership; set the same"
                            + " postgresql.authentication.replication.password on all members");
        }
        return new MembershipProof(password.get(), scope, nonce);
    }

    private static <T extends Record> T parse(Class<T> type, Map<String, Object> body)
            throws Refusal {
        return DocumentCodec.read(type, body)
                .orElseThrow(() -> new Refusal(400, "the request lacks a required field"));
    }

    private static List<Object> offerFields(WalOffer offer, String successor) {
        return List.of("offer", offer.leader(), successor, DocumentCodec.text(offer.end()));
    }

    private static List<Object> readFields(String segment, long offset, long length) {
        return List.of("read", segment, offset, length);
    }

    private static String describe(Throwable failure) {
        return ErrorText.of(failure instanceof CompletionException ? failure.getCause() : failure);
    }

    private static String describe(RestResponse response) {
        return "HTTP status " + response.status() + ": " + firstLine(response);
    }

    private static String firstLine(RestResponse response) {
        return response.text().lines().findFirst().orElse("");
    }

    private final class LeaderSource implements WalSource {
        private final String leader;
        private final String url;
        private final MembershipProof proof;

        LeaderSource(String leader, String url, MembershipProof proof) {
            this.leader = leader;
            this.url = url;
            this.proof = proof;
        }

        @Override
        public byte[] read(String name, long offset, int length) throws IOException {
            List<Object> request = readFields(name, offset, length);
            String body =
                    DocumentCodec.text(
                            new HandoverDocuments.Read(
                                    proof.nonce(), name, offset, length, proof.sign(request)));
            RestResponse response;
            try {
                response = client.get().post(url, "/handover-wal", body, READ_TIMEOUT);
            } catch (NoResponseException e) {
                throw new IOException(e.getMessage(), e);
            }
            if (response.status() != OK) {
                throw new IOException(leader + " responded with " + describe(response));
            }
            try {
                return proof.decrypt(request, response.bytes());
            } catch (GeneralSecurityException e) {
                throw new IOException(
                        "the WAL from " + url + " has a wrong proof of membership", e);
            }
        }
    }
}
