using System.Buffers;
using System.Text;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Server;

/// <summary>Writes the wanted part of a container's log to a stream, and goes on with what is added while it runs. A log
/// that is rotated meanwhile is followed into its new file.</summary>
/// <param name="turns">One lock per namespace, so that its readers cannot occupy all threads. Not held while waiting for a client.</param>
public sealed class LogReader(KeyedLocks turns, TimeProvider time)
{
    private static readonly TimeSpan FollowPause = TimeSpan.FromMilliseconds(200);

    /// <summary>Each check is a call to the runtime, and there may be thousands of readers.</summary>
    private static readonly TimeSpan RunningPause = TimeSpan.FromSeconds(1);

    /// <summary>How long a client can keep reading a file that has been removed.</summary>
    private static readonly TimeSpan RemovalGrace = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RemovalPause = TimeSpan.FromSeconds(5);
    private const int BufferSize = 32 * 1024;
    private const int MaxLine = 256 * 1024;

    /// <summary>If false, a client can take any time to read a file that has been removed, as in Kubernetes.</summary>
    public bool MultiTenant { get; init; } = true;

    /// <param name="path">The log file of the container's current run.</param>
    /// <param name="running">Whether the container still runs; asked at the end of the file.</param>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="TimeoutException">The file was removed, and the client did not read the rest in time.</exception>
    public async Task CopyAsync(string ns, string path, LogOptions options, Func<CancellationToken, Task<bool>> running, Stream output,
        CancellationToken cancellationToken)
    {
        var filter = new LogFilter(options);
        for (var tail = options.TailLines; ; tail = null)
        {
            await using var file = ContainerFile.OpenRead(path);
            using var done = new CancellationTokenSource();
            var closing = MultiTenant ? CloseWhenRemovedAsync(file, done.Token) : Task.CompletedTask;
            try
            {
                if (tail is { } lines) file.Position = await FindTailAsync(ns, file, lines, cancellationToken);
                if (!await CopyFileAsync(ns, path, file, filter, running, output, cancellationToken)) return;
            }
            catch (ObjectDisposedException e) when (!file.CanRead)
            {
                if (!options.Follow || !File.Exists(path)) throw new TimeoutException("the log has been removed", e);
                filter.DropPartialLine();
            }
            finally
            {
                await done.CancelAsync();
                await closing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    /// <returns>Whether the log continues in a new file.</returns>
    private async Task<bool> CopyFileAsync(string ns, string path, FileStream file, LogFilter filter,
        Func<CancellationToken, Task<bool>> running, Stream output, CancellationToken cancellationToken)
    {
        var last = false;
        long? asked = null;
        while (!filter.Full)
        {
            if (await InTurnAsync(ns, () => filter.Read(file), cancellationToken) is { } text)
            {
                await output.WriteAsync(text.WrittenMemory, cancellationToken);
                continue;
            }
            await output.FlushAsync(cancellationToken);
            if (!filter.Follows || last) break;
            if (Replaced(file, path)) return true;
            // After the container has exited, one more read gets its last lines.
            if (asked is null || time.GetElapsedTime(asked.Value) >= RunningPause)
                (last, asked) = (!await running(cancellationToken), time.GetTimestamp());
            if (!last) await Task.Delay(FollowPause, time, cancellationToken);
        }
        return false;
    }

    // A removed file takes disk space for as long as it is open. No quota counts that space, and no eviction frees it.
    private async Task CloseWhenRemovedAsync(FileStream file, CancellationToken cancellationToken)
    {
        var handle = file.SafeFileHandle;
        while (FolderCalls.Identify(handle).Names > 0) await Task.Delay(RemovalPause, time, cancellationToken);
        await Task.Delay(RemovalGrace, time, cancellationToken);
        await file.DisposeAsync();
    }

    private async Task<T> InTurnAsync<T>(string ns, Func<T> work, CancellationToken cancellationToken)
    {
        using var turn = await turns.EnterAsync(ns, cancellationToken);
        await Task.Yield();
        return work();
    }

    // Counts line ends backwards; a partial line counts as a line, as in Kubernetes.
    private async Task<long> FindTailAsync(string ns, FileStream file, long lines, CancellationToken cancellationToken)
    {
        if (lines == 0) return file.Length;
        var buffer = new byte[BufferSize];
        for (var position = file.Length - 1; position > 0;)
        {
            var size = (int)Math.Min(BufferSize, position);
            file.Position = position -= size;
            if (await InTurnAsync(ns, () => Search(size), cancellationToken) is { } found) return position + found;
        }
        return 0;

        int? Search(int size)
        {
            file.ReadExactly(buffer, 0, size);
            for (var i = size - 1; i >= 0; i--)
            {
                if (buffer[i] == '\n' && --lines == 0) return i + 1;
            }
            return null;
        }
    }

    private static bool Replaced(FileStream file, string path) => File.Exists(path) && new FileInfo(path).Length < file.Position;

    /// <summary>Filters lines and counts bytes.</summary>
    private sealed class LogFilter(LogOptions options)
    {
        private readonly ArrayBufferWriter<byte> _pending = new();
        private long _left = options.LimitBytes ?? long.MaxValue;
        private bool _middle;

        /// <summary>The log can grow after its tail has been found.</summary>
        private long _linesLeft = options is { Follow: false, TailLines: { } lines } ? lines : long.MaxValue;

        public bool Full => _left <= 0 || _linesLeft <= 0;

        public bool Follows => options.Follow;

        public void DropPartialLine() => _pending.ResetWrittenCount();

        /// <returns>The output for the next part of the file, which may be empty; null at the end of the file.</returns>
        public ArrayBufferWriter<byte>? Read(FileStream file)
        {
            Span<byte> rest = stackalloc byte[BufferSize];
            rest = rest[..file.Read(rest)];
            if (rest.IsEmpty) return null;
            var output = new ArrayBufferWriter<byte>(rest.Length);
            while (!Full)
            {
                var length = rest.IndexOf((byte)'\n') + 1;
                // The runtime cuts lines at 16 KiB: longer lines were not written by it.
                if (_pending.WrittenCount <= MaxLine) _pending.Write(length == 0 ? rest : rest[..length]);
                if (length == 0) return output;
                WriteLine(_pending.WrittenMemory, output);
                _pending.ResetWrittenCount();
                _linesLeft--;
                rest = rest[length..];
            }
            return output;
        }

        private void WriteLine(ReadOnlyMemory<byte> raw, ArrayBufferWriter<byte> output)
        {
            if (LogLine.Parse(raw) is not { } line) return;
            if (options.Since is { } since && line.When is { } when && when < since) return;
            if (options.Stream != "All" && !line.Stream.Equals(options.Stream, StringComparison.OrdinalIgnoreCase)) return;
            if (options.Timestamps && !_middle) Put(Encoding.ASCII.GetBytes(line.Time + " "), output);
            Put(line.Text.Span, output);
            _middle = line.Partial;
        }

        private void Put(ReadOnlySpan<byte> bytes, ArrayBufferWriter<byte> output)
        {
            if (bytes.Length > _left) bytes = bytes[..(int)_left];
            _left -= bytes.Length;
            output.Write(bytes);
        }
    }
}
