namespace MiniKube.ControlPlane.Store.Wal;

/// <summary>The log is damaged in a part that had been durable: the member must not start from it.</summary>
public sealed class WalCorruptException(string message) : IOException(message);

/// <summary>A payload can no longer be read, because a snapshot has replaced its segment.</summary>
public sealed class WalReleasedException(string message, Exception inner) : IOException(message, inner);

/// <summary>The disk is full. Nothing was written, and the call can be repeated once there is space.</summary>
public sealed class WalNoSpaceException(string message, Exception? inner = null) : IOException(message, inner);
