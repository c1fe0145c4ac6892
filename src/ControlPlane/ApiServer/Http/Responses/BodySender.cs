using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.FlowControl;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.Machinery.Api;

namespace MiniKube.ControlPlane.ApiServer.Http.Responses;

/// <summary>Sends response bodies and watch events in pieces. If a client does not read, this server buffers one piece and closes the
/// connection after <see cref="ApiLimits.AnswerGrace"/>. It is a feature of every connection, so that any code that writes a response can
/// use it.</summary>
public sealed class BodySender(TimeProvider time)
{
    /// <summary>Slightly less than 64 KiB, so that a piece fits into one output buffer with its HTTP/2 and TLS headers.</summary>
    public const int PieceBytes = 63 * 1024;

    /// <summary>The size of Kestrel's own buffers.</summary>
    private const int BlockBytes = 4096;

    /// <exception cref="ConnectionAbortedException">The client does not read.</exception>
    public static async ValueTask SendAsync(HttpContext http, ReadOnlyMemory<byte> body)
    {
        await WriteAsync(http, body);
        await FlushAsync(http);
    }

    /// <summary>Appends to the body. Sends the buffered part whenever it reaches the size of a piece.</summary>
    /// <exception cref="ConnectionAbortedException">The client does not read.</exception>
    public static async ValueTask WriteAsync(HttpContext http, ReadOnlyMemory<byte> part)
    {
        PipeWriter output = http.Response.BodyWriter;
        while (part.Length > 0)
        {
            int length = Math.Min(part.Length, PieceBytes);
            Reserve(output, length);
            output.Write(part.Span[..length]);
            part = part[length..];
            if (output.UnflushedBytes >= PieceBytes)
                await FlushAsync(http);
        }
    }

    /// <summary>Sends the buffered part and waits until the client has read enough of it.</summary>
    /// <exception cref="ConnectionAbortedException">The client does not read.</exception>
    public static async ValueTask FlushAsync(HttpContext http)
    {
        // The deadline must not cancel this: buffered bytes cannot be discarded, so an error could no longer be sent instead.
        ValueTask<FlushResult> flush = http.Response.BodyWriter.FlushAsync(RequestDeadline.Disconnected(http));
        if (flush.IsCompleted || http.Features.Get<BodySender>() is not { } sender)
            await flush;
        else
            await sender.WaitAsync(http, flush.AsTask());
    }

    /// <summary>Provides one buffer instead of many blocks for what is about to be written. Small parts fill the current block.</summary>
    public static void Reserve(PipeWriter output, long bytes)
    {
        if (bytes > BlockBytes)
            output.GetSpan((int)Math.Min(bytes, PieceBytes));
    }

    /// <summary>Waits for the flush even after an abort. Otherwise Kestrel would close the TLS stream during the write.</summary>
    private async Task WaitAsync(HttpContext http, Task flush)
    {
        try
        {
            await AdmittedRequest.WaitForClientAsync(http, flush.WaitAsync(ApiLimits.AnswerGrace, time, CancellationToken.None), time);
        }
        catch (TimeoutException e)
        {
            http.Abort();
            await flush.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw new ConnectionAbortedException("The client does not read its answer.", e);
        }
    }
}
