using System.Buffers;
using System.IO.Pipes;
using Google.Protobuf;
using Microsoft.Win32.SafeHandles;

namespace MiniKube.Node.Kubelet.Protections.Commands;

/// <summary>A named pipe for the output of a command. It keeps the beginning and discards the rest.</summary>
internal sealed class OutputPipe : IDisposable
{
    private const int ReadSize = 64 * 1024;
    private readonly FileStream _reader;
    private readonly FileStream _writer;

    /// <exception cref="IOException">The pipe cannot be created.</exception>
    public OutputPipe(string path)
    {
        Posix.MakePipe(Path = path);
        try
        {
            _reader = FolderCalls.OpenWithoutWaiting(path, FileAccess.Read);
            // Without a writer, the output would seem to have ended before the runtime opens the pipe.
            _writer = FolderCalls.OpenWithoutWaiting(path, FileAccess.Write);
        }
        catch
        {
            _reader?.Dispose();
            File.Delete(path);
            throw;
        }
    }

    public string Path { get; }

    /// <summary>Reads until the runtime closes the pipe, or until cancelled. Call it after the runtime has opened the pipe.</summary>
    public async Task<ByteString> ReadAsync(int limit, CancellationToken cancellationToken)
    {
        await _writer.DisposeAsync();
        // Unlike a FileStream, this waits without blocking a thread.
        using var handle = new SafePipeHandle(_reader.SafeFileHandle.DangerousGetHandle(), ownsHandle: true);
        _reader.SafeFileHandle.SetHandleAsInvalid();
        await using var pipe = new AnonymousPipeClientStream(PipeDirection.In, handle);
        using var buffer = MemoryPool<byte>.Shared.Rent(ReadSize);
        var kept = 0;
        try
        {
            while (await pipe.ReadAsync(buffer.Memory[kept..], cancellationToken) is > 0 and var read) kept = Math.Min(limit, kept + read);
        }
        catch (OperationCanceledException)
        {
            // Return the output that has been read so far.
        }
        return ByteString.CopyFrom(buffer.Memory.Span[..kept]);
    }

    public void Dispose()
    {
        _writer.Dispose();
        _reader.Dispose();
        File.Delete(Path);
    }
}
