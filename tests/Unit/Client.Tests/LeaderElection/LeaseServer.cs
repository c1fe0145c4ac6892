using System.Globalization;
using System.Threading.Channels;
using Microsoft.AspNetCore.Http;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Coordination;

namespace MiniKube.Client.Tests.LeaderElection;

/// <summary>Keeps one Lease with versions and watches.</summary>
internal sealed class LeaseServer : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly List<Channel<string>> _watches = [];
    private int _version;

    private LeaseServer(FakeApi api)
    {
        Api = api;
        api.Handler = HandleAsync;
    }

    public FakeApi Api { get; }

    public Lease? Lease { get; private set; }

    public bool Broken { get; set; }

    public bool IsStale { get; set; }

    public Action? OnWrite { get; set; }

    public static async Task<LeaseServer> StartAsync() => new(await FakeApi.StartAsync());

    public void Put(LeaseSpec? spec, IReadOnlyDictionary<string, string>? annotations = null)
    {
        lock (_gate)
        {
            var version = (++_version).ToString(CultureInfo.InvariantCulture);
            Lease = new Lease
            {
                ApiVersion = "coordination.k8s.io/v1",
                Kind = "Lease",
                Metadata = new() { Name = "work", Namespace = "kube-system", ResourceVersion = version, Annotations = annotations },
                Spec = spec,
            };
            foreach (var watch in _watches) watch.Writer.TryWrite(Event());
        }
    }

    public void Delete()
    {
        lock (_gate) Lease = null;
    }

    public ValueTask DisposeAsync() => Api.DisposeAsync();

    private string Event() => $$"""{"type":"MODIFIED","object":{{System.Text.Encoding.UTF8.GetString(ApiJson.Serialize(Lease))}} }""";

    private Task HandleAsync(HttpContext http, string body)
    {
        if (Broken) return FakeApi.StatusAsync(http, 500, "InternalError", "broken");
        if (http.Request.Query.ContainsKey("watch")) return WatchAsync(http);
        lock (_gate)
        {
            var sent = body.Length > 0 ? ApiJson.Deserialize<Lease>(System.Text.Encoding.UTF8.GetBytes(body)) : null;
            if (http.Request.Method == "POST" && Lease is not null) return FakeApi.StatusAsync(http, 409, "AlreadyExists", "exists");
            if (http.Request.Method != "POST" && Lease is null) return FakeApi.StatusAsync(http, 404, "NotFound", "absent");
            if (http.Request.Method == "PUT" && sent!.ResourceVersion != Lease!.ResourceVersion)
                return FakeApi.StatusAsync(http, 409, "Conflict", "changed");
            if (sent is not null) OnWrite?.Invoke();
            if (sent is not null) Put(sent.Spec, sent.Metadata?.Annotations);
            if (IsStale) http.Response.Headers.Warning = "299 - \"answered from the cache\"";
            return FakeApi.JsonAsync(http, System.Text.Encoding.UTF8.GetString(ApiJson.Serialize(Lease)));
        }
    }

    private Task WatchAsync(HttpContext http)
    {
        var watch = Channel.CreateUnbounded<string>();
        lock (_gate)
        {
            _watches.Add(watch);
            if (Lease is not null) watch.Writer.TryWrite(Event());
        }

        return FakeApi.StreamAsync(http, watch.Reader);
    }
}
