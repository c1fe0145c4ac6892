namespace MiniKube.ControlPlane.Store.Wal;

/// <summary>
/// The folder of a log. Calls that change names return once the change is durable. Tests use other implementations, to simulate disks that
/// fill up, tear writes, or lose what was not synced.
/// </summary>
public interface IWalDisk
{
    /// <summary>The names of all files.</summary>
    IReadOnlyList<string> List();

    /// <summary>
    /// Creates a file of zeros and syncs it. An existing file of that name is overwritten in place, so that its blocks are reused. If this
    /// fails, no file is left.
    /// </summary>
    /// <param name="throttled">Works slowly, so as not to delay syncs of other files, until <see cref="StopThrottling"/> is called.</param>
    /// <exception cref="WalNoSpaceException">The disk is full.</exception>
    IWalFile Create(string name, long size, bool throttled = false);

    /// <summary>The file being created is needed now.</summary>
    void StopThrottling()
    {
    }

    /// <summary>Opens an existing file for reading and writing.</summary>
    IWalFile Open(string name);

    /// <summary>Renames a file.</summary>
    void Rename(string from, string to);

    /// <summary>Removes a file.</summary>
    void Delete(string name);
}

/// <summary>A file of fixed length.</summary>
public interface IWalFile : IDisposable
{
    /// <summary>Its length in bytes.</summary>
    long Length { get; }

    /// <summary>Reads exactly as many bytes as the target has. Thread-safe.</summary>
    void Read(long offset, Span<byte> target);

    /// <summary>Writes bytes, which are durable only after <see cref="Sync"/>.</summary>
    void Write(long offset, ReadOnlySpan<byte> bytes);

    /// <summary>Makes all writes durable.</summary>
    /// <exception cref="IOException">It is unknown what is durable: never retry, stop the member.</exception>
    void Sync();
}
