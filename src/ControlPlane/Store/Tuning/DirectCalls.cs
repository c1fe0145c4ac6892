using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using Grpc.Core;
using Microsoft.AspNetCore.Http;

namespace MiniKube.ControlPlane.Store.Tuning;

/// <summary>
/// Answers the small unary calls of a service without ASP.NET's routing and gRPC layers, through the same marshallers, interceptors and
/// handlers. Everything else is passed on unread: streams, and messages that are large, compressed or wrongly framed.
/// </summary>
/// <param name="isEnabled">False while handlers need other metadata than the credentials, which they do not get here.</param>
internal sealed class DirectCalls(Func<bool> isEnabled, TimeProvider time) : ServiceBinderBase
{
    private const string ContentType = "application/grpc";

    /// <summary>Far below the smallest limit that the server can have for a message.</summary>
    private const int MaxMessageBytes = 64 * 1024;

    private readonly Dictionary<string, Func<HttpContext, RequestDelegate, Task>> _methods = [];

    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, UnaryServerMethod<TRequest, TResponse>? handler) =>
        _methods[method.FullName] = (http, next) => CallAsync(method, handler!, http, next);

    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, ServerStreamingServerMethod<TRequest, TResponse>? handler)
    {
    }

    /// <summary>Must come after the check of <c>grpc-timeout</c>.</summary>
    public Task HandleAsync(HttpContext http, RequestDelegate next) =>
        _methods.TryGetValue(http.Request.Path.Value ?? "", out var call)
            && http.Request is { Method: "POST", Protocol: "HTTP/2", ContentType: ContentType } && isEnabled()
            ? call(http, next)
            : next(http);

    /// <summary>A failure other than an <see cref="RpcException"/> is left to Kestrel, which logs it. Clients see UNKNOWN.</summary>
    private async Task CallAsync<TRequest, TResponse>(
        Method<TRequest, TResponse> method, UnaryServerMethod<TRequest, TResponse> handler, HttpContext http, RequestDelegate next)
        where TRequest : class
        where TResponse : class
    {
        var headers = http.Request.Headers;
        using var call = new DirectCall(method.FullName, headers.GrpcTimeout.ToString(), time)
        {
            Token = (string?)headers["token"] ?? (string?)headers.Authorization,
            TraceParent = headers.TraceParent,
            Certificate = http.Connection.ClientCertificate,
        };
        Task<TResponse>? running = null;
        try
        {
            if (await ReadAsync(http.Request.BodyReader, method.RequestMarshaller, call) is { } request)
            {
                call.HasStarted = true;
                running = handler(request, call);
                var response = await (running.IsCompleted ? running : running.WaitAsync(call.CancellationToken));
                http.Response.ContentType = ContentType;
                await http.Response.StartAsync(CancellationToken.None);
                method.ResponseMarshaller.ContextualSerializer(response, new SentMessage(http.Response.BodyWriter));
                http.Response.AppendTrailer("grpc-status", "0");
                return;
            }
        }
        catch (Exception e) when (StatusOf(e, call, http) is { } status)
        {
            // Nobody else sees the failure of a handler that outlives the deadline.
            _ = running?.ContinueWith(static late => late.Exception, CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted,
                TaskScheduler.Default);
            Refuse(http.Response, status);
            return;
        }

        await next(http);
    }

    /// <summary>Null if the body is anything but one small message. Nothing of it is consumed then.</summary>
    private static async ValueTask<T?> ReadAsync<T>(PipeReader body, Marshaller<T> marshaller, DirectCall call)
        where T : class
    {
        for (long examined = 0; ;)
        {
            if (!body.TryRead(out var read)) read = await body.ReadAsync(call.CancellationToken);
            var buffer = read.Buffer;
            var missing = MissingBytes(buffer);
            if (missing < 0 || (read.IsCompleted && missing > 0))
            {
                body.AdvanceTo(buffer.Start, buffer.GetPosition(examined));
                return null;
            }

            try
            {
                if (read.IsCompleted) return marshaller.ContextualDeserializer(new ReceivedMessage(buffer.Slice(SentMessage.HeaderBytes)));
                examined = buffer.Length;
            }
            finally
            {
                body.AdvanceTo(read.IsCompleted ? buffer.End : buffer.Start, buffer.End);
            }
        }
    }

    /// <summary>Negative if the bytes cannot become one small, uncompressed message.</summary>
    private static long MissingBytes(ReadOnlySequence<byte> body)
    {
        var reader = new SequenceReader<byte>(body);
        if (!reader.TryRead(out var isCompressed) || !reader.TryReadBigEndian(out int length)) return SentMessage.HeaderBytes - body.Length;
        return isCompressed != 0 || length > MaxMessageBytes ? -1 : length - reader.Remaining;
    }

    private static Status? StatusOf(Exception failure, DirectCall call, HttpContext http) => failure switch
    {
        _ when http.Response.HasStarted => null,
        RpcException refusal => refusal.Status,
        OperationCanceledException when call.CancellationToken.IsCancellationRequested =>
            new Status(StatusCode.DeadlineExceeded, "context deadline exceeded"),
        OperationCanceledException or IOException when !call.HasStarted => new Status(StatusCode.Cancelled, "context canceled"),
        _ => null,
    };

    private static void Refuse(HttpResponse response, Status status)
    {
        response.ContentType = ContentType;
        response.Headers.GrpcStatus = status.StatusCode.ToString("D");
        response.Headers.GrpcMessage = string.Concat(Encoding.UTF8.GetBytes(status.Detail).Select(
            b => b is >= 0x20 and < 0x7f and not (byte)'%' ? char.ToString((char)b) : "%" + Convert.ToHexString([b])));
    }
}
