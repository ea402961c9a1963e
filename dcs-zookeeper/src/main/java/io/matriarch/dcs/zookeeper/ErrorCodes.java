package io.matriarch.dcs.zookeeper;

import org.apache.zookeeper.KeeperException.Code;

/** Describes ZooKeeper's result codes for messages that an operator reads. */
final class ErrorCodes {
    private ErrorCodes() {}

    static String rejection(Code code) {
        return "ZooKeeper rejected the request (" + text(code) + ")";
    }

    /** Rare codes keep ZooKeeper's own name, which its documentation explains. */
    static String text(Code code) {
        if (code == null) {
            return "unknown error";
        }
        return switch (code) {
            case CONNECTIONLOSS -> "connection lost";
            case SESSIONEXPIRED -> "session expired";
            case SESSIONMOVED -> "session moved to another server";
            case OPERATIONTIMEOUT, REQUESTTIMEOUT -> "request timed out";
            case SYSTEMERROR -> "server error";
            case NOAUTH -> "permission denied";
            case INVALIDACL -> "invalid ACL";
            case QUOTAEXCEEDED -> "quota exceeded";
            case THROTTLEDOP -> "request throttled";
            default -> "error code " + code.name();
        };
    }
}
