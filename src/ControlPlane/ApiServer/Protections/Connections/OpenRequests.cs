using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Limits;

namespace MiniKube.ControlPlane.ApiServer.Protections.Connections;

/// <summary>Limits the memory of HTTP/2 requests until their responses have been sent, which a client can delay by not reading.
/// Header compression lets it fill 128 KiB with 20 bytes, 250 times in each connection. Even a refusal keeps that memory, so the connection
/// of the client's oldest request is closed instead. Large requests go first: otherwise one body would end over a hundred watches.
/// Thread-safe.</summary>
/// <param name="mostBytes">For the requests of one client.</param>
public sealed class OpenRequests(long mostBytes)
{
    public static readonly Limit Memory = new("open-requests-per-user", ApiLimits.UserOpenBytes, "bytes")
    {
        Rule = "The memory of one user's HTTP/2 requests, with their headers, until their responses have been sent. Clients "
            + "without valid credentials count as one user. Beyond this, connections of the user are closed. Administrators"
            + " are exempt. Watches with ordinary headers are counted separately, with room for 24,000.",
        InKubernetes = "Only the streams of each connection are limited.",
    };

    /// <summary>What a request takes without its headers.</summary>
    internal const int RequestBytes = 8 * 1024;

    /// <summary>How much of the bodies of a connection Kestrel buffers, whether or not they are read.</summary>
    internal const int ConnectionWindow = 1024 * 1024;

    /// <summary>The most that an ordinary watch takes, with a token of a service account.</summary>
    private const int WatchBytes = 16 * 1024;

    private const string LeaderLeases = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases";

    private const int UsualHeaderLength = 2 * 1024;
    private const int LargeBytes = 64 * 1024;

    /// <summary>Kestrel keeps these, although it does not list them.</summary>
    private static readonly string[] PseudoHeaders = [":authority", ":method", ":path", ":protocol", ":scheme"];

    private readonly Lock _gate = new();
    private readonly Dictionary<(string Key, bool OfWatches), Client> _clients = [];

    /// <param name="Body">What its body can take of the connection's window.</param>
    private readonly record struct Request(IConnectionLifetimeFeature Connection, long Bytes, long Body);

    private sealed class Client((string Key, bool OfWatches) key)
    {
        private Dictionary<IConnectionLifetimeFeature, long>? _bodies;

        public (string Key, bool OfWatches) Key => key;

        public LinkedList<Request> Small { get; } = [];

        public LinkedList<Request> Large { get; } = [];

        public LinkedListNode<Request>? NextToClose => Large.First ?? Small.First;

        public long Bytes { get; private set; }

        /// <param name="sign">1 to add the request, -1 to subtract it.</param>
        public void Count(Request request, int sign)
        {
            Bytes += sign * request.Bytes;
            if (request.Body == 0)
                return;
            (_bodies ??= []).Remove(request.Connection, out long before);
            long after = before + (sign * request.Body);
            if (after > 0)
                _bodies[request.Connection] = after;
            Bytes += Math.Min(after, ConnectionWindow) - Math.Min(before, ConnectionWindow);
        }
    }

    /// <summary>The first stage. A request that fails before its user is known counts as anonymous.</summary>
    public async Task CountRefusedAsync(Exchange e, Handler next)
    {
        try
        {
            await next(e);
        }
        catch (Exception error) when (error is StatusException || !e.Http.RequestAborted.IsCancellationRequested)
        {
            if (!e.IsIdentified && error is not (ConnectionResetException or ConnectionAbortedException))
                Add(e.Http, Callers.KeyOf(UserInfo.Anonymous));
            throw;
        }
    }

    /// <summary>The stage after the user is known, and before anything is written to the response.</summary>
    public void Count(Exchange e)
    {
        if (!e.User.InGroup(UserInfo.Masters))
            Add(e.Http, Callers.KeyOf(e.User), mayWatch: e.User.Name != UserInfo.Anonymous.Name);
        if (e.IsOpen || e.Http.Features.Get<PacedInput>() is not { } connection)
            return;
        connection.IsOfComponent = connection.IsOfComponent || Callers.IsComponent(e.User);
        connection.IsOfElection = e.Http.Request.Path.StartsWithSegments(LeaderLeases, StringComparison.Ordinal)
            && Callers.IsControlPlane(e.User);
    }

    /// <summary>Counts the request until it is complete. An HTTP/1.1 connection has one request at a time anyway.</summary>
    /// <param name="key">Identifies the client.</param>
    /// <param name="mayWatch">Whether the client's ordinary watches are counted separately, because it may have very many.</param>
    public void Add(HttpContext http, string key, bool mayWatch = false)
    {
        if (http.Features.Get<PacedInput>() is not { } input)
            return;
        long length = HeaderLength(http);
        var request = new LinkedListNode<Request>(new Request(
            http.Features.GetRequiredFeature<IConnectionLifetimeFeature>(), RequestBytes + (sizeof(char) * length), BodyLength(http)));
        bool isWatch = mayWatch && request.Value is { Bytes: <= WatchBytes, Body: 0 } && IsWatch(http.Request);
        Client client = Enter((key, isWatch), request, out List<IConnectionLifetimeFeature>? closing);
        int pending = 2; // the handler and the stream, which can end in either order
        input.Streams.WhenEnded(http.Features.GetRequiredFeature<IHttp2StreamIdFeature>().StreamId, End);
        http.Response.OnCompleted(() =>
        {
            End();
            if (length > UsualHeaderLength)
                DropHeaders(http);
            return Task.CompletedTask;
        });
        if (closing is not null)
            Memory.Reached();
        closing?.ForEach(connection => connection.Abort());

        void End()
        {
            if (Interlocked.Decrement(ref pending) > 0)
                return;
            lock (_gate)
                Remove(client, request);
        }
    }

    private static bool IsWatch(HttpRequest request) =>
        HttpMethods.IsGet(request.Method) && request.QueryString.HasValue && ListQuery.Flag(request.Query, "watch");

    private Client Enter((string Key, bool OfWatches) key, LinkedListNode<Request> request, out List<IConnectionLifetimeFeature>? closing)
    {
        closing = null;
        lock (_gate)
        {
            if (!_clients.TryGetValue(key, out Client? client))
                _clients[key] = client = new Client(key);
            (request.Value.Bytes + request.Value.Body > LargeBytes ? client.Large : client.Small).AddLast(request);
            client.Count(request.Value, 1);
            long limit = key.OfWatches ? (long)WatchBytes * ApiLimits.UserRequests : mostBytes;
            while (client.Bytes > limit && client.NextToClose is { } oldest)
            {
                (closing ??= []).Add(oldest.Value.Connection);
                Remove(client, oldest);
            }
            return client;
        }
    }

    private void Remove(Client client, LinkedListNode<Request> request)
    {
        if (request.List is null)
            return;
        request.List.Remove(request);
        client.Count(request.Value, -1);
        if (client.NextToClose is null)
            _clients.Remove(client.Key);
    }

    /// <summary>Kestrel keeps a stream for reuse, with its headers, for seconds after it has ended.</summary>
    private static void DropHeaders(HttpContext http)
    {
        IHttpRequestFeature request = http.Features.GetRequiredFeature<IHttpRequestFeature>();
        request.Method = request.RawTarget = request.Path = request.QueryString = "";
        http.Features.Set<IQueryFeature>(null);
        // Clear() would keep the values, in case the next request has the same.
        foreach (string name in request.Headers.Keys.Concat(PseudoHeaders).Except(["Content-Length"]).ToList())
            request.Headers[name] = "-";
        request.Headers.Clear();
    }

    private static long BodyLength(HttpContext http) => http.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: true }
        ? Math.Min(http.Request.ContentLength ?? ConnectionWindow, ConnectionWindow)
        : 0;

    /// <summary>The target is kept three times: as it was sent, as path and query, and parsed.</summary>
    private static long HeaderLength(HttpContext http)
    {
        long length = http.Request.Method.Length + (3 * http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget.Length);
        foreach (var (name, values) in http.Request.Headers)
            foreach (string? value in values)
                length += name.Length + (value?.Length ?? 0);
        return length;
    }
}
