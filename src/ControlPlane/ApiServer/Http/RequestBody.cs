using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Http;

/// <summary>Reads complete request bodies. Their size, duration and memory per user are limited (<see cref="ApiLimits"/>).</summary>
public static class RequestBody
{
    private const long MostDropped = 4L * ApiLimits.BodyBytes;

    /// <param name="grace">In place of <see cref="ApiLimits.BodyGrace"/>.</param>
    /// <exception cref="StatusException">413: the body is too large; 408: it arrives too slowly; 429: the user sends too much at once; 400:
    /// it is malformed.</exception>
    /// <exception cref="ConnectionAbortedException">The client has disconnected.</exception>
    public static async ValueTask<byte[]> ReadAsync(HttpRequest request, IRequestMemory? memory, TimeProvider time,
        CancellationToken cancellationToken, TimeSpan? grace = null)
    {
        if (request.ContentLength > ApiLimits.BodyBytes)
            throw await TooLargeAsync(request, time, cancellationToken);
        long begun = time.GetTimestamp();
        long received = 0;
        try
        {
            while (true)
            {
                TimeSpan left = (grace ?? ApiLimits.BodyGrace)
                    + TimeSpan.FromSeconds((double)received / ApiLimits.BodyBytesPerSecond) - time.GetElapsedTime(begun);
                ReadResult read = await NextAsync(request.BodyReader, left, time, cancellationToken);
                long length = read.Buffer.Length;
                byte[]? whole = read.IsCompleted && length <= ApiLimits.BodyBytes ? read.Buffer.ToArray() : null;
                request.BodyReader.AdvanceTo(whole is null ? read.Buffer.Start : read.Buffer.End, read.Buffer.End);
                cancellationToken.ThrowIfCancellationRequested();
                if (read.IsCanceled)
                    throw ApiErrors.RequestTimeout("the body of the request did not arrive in time");
                if (length > ApiLimits.BodyBytes)
                    throw await TooLargeAsync(request, time, cancellationToken);
                memory?.Receive(length - received);
                received = length;
                if (whole is not null)
                    return whole;
            }
        }
        catch (BadHttpRequestException e) when (request.ContentLength is null)
        {
            throw ApiErrors.BadRequest(e.Message, e);
        }
        catch (IOException e)
        {
            // The body broke off or the stream was reset: the client has disconnected, which is not an error of the server.
            throw new ConnectionAbortedException(e.Message, e);
        }
    }

    private static async ValueTask<ReadResult> NextAsync(PipeReader body, TimeSpan left, TimeProvider time,
        CancellationToken cancellationToken)
    {
        // A read that is cancelled by its token stays in progress for Kestrel, which then fails to drain the body and logs an error.
        ValueTask<ReadResult> next = body.ReadAsync(CancellationToken.None);
        if (next.IsCompleted)
            return await next;
        await using CancellationTokenRegistration stop = cancellationToken.Register(static reader => GiveUp((PipeReader)reader!), body);
        await using ITimer deadline = time.CreateTimer(
            static reader => GiveUp((PipeReader)reader!), body, left > TimeSpan.Zero ? left : TimeSpan.Zero, Timeout.InfiniteTimeSpan);
        return await next;
    }

    private static void GiveUp(PipeReader body)
    {
        try
        {
            body.CancelPendingRead();
        }
        catch (Exception)
        {
            // Any exception: it would end the process. The client has just disconnected, so the read ends by itself.
        }
    }

    /// <summary>HTTP/2 resets a stream that is answered while the client is still sending, and curl then shows no answer. So the rest of a
    /// body that is only somewhat too large is read and dropped first.</summary>
    private static async ValueTask<StatusException> TooLargeAsync(HttpRequest request, TimeProvider time,
        CancellationToken cancellationToken)
    {
        long begun = time.GetTimestamp();
        long left = HttpProtocol.IsHttp2(request.Protocol) && !(request.ContentLength > MostDropped) ? MostDropped : 0;
        try
        {
            while (left > 0 && ApiLimits.BodyGrace - time.GetElapsedTime(begun) is { Ticks: > 0 } timeout)
            {
                ReadResult read = await NextAsync(request.BodyReader, timeout, time, cancellationToken);
                left = read.IsCompleted || read.IsCanceled ? 0 : left - read.Buffer.Length;
                request.BodyReader.AdvanceTo(read.Buffer.End);
            }
        }
        catch (IOException)
        {
            // The client has stopped sending.
        }
        return ApiErrors.RequestEntityTooLarge($"limit is {ApiLimits.BodyBytes}");
    }
}
