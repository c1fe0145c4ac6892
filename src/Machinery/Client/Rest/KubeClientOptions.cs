using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace MiniKube.Machinery.Client.Rest;

/// <summary>The behaviour of a client.</summary>
public sealed record KubeClientOptions
{
    /// <summary>The <c>User-Agent</c>. It is also the field manager of writes that do not name one.</summary>
    public string UserAgent { get; init; } = "minikube";

    /// <summary>The sustained number of requests per second, without watches. 0 or less does not limit them.</summary>
    public double Qps { get; init; }

    /// <summary>How many requests can be sent at once before <see cref="Qps"/> applies.</summary>
    public int Burst { get; init; } = 100;

    /// <summary>
    /// The longest time a request may take, including retries. For lists it applies to each part that arrives. Watches are not limited.
    /// The first wait for <see cref="Qps"/> does not count.
    /// </summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Replaces <see cref="Timeout"/> for requests that change something; null does not.</summary>
    public TimeSpan? WriteTimeout { get; init; }

    /// <summary>
    /// How long a connection with open requests may be silent before it is pinged, and how long the answer may take before it is closed.
    /// Watches are always open, so an idle process pays for short intervals all the time.
    /// </summary>
    public TimeSpan PingInterval { get; init; } = TimeSpan.FromSeconds(12);

    /// <summary>The longest response that is read as a whole. It does not apply to lists, watches and other streams.</summary>
    public int MaxResponseBytes { get; init; } = int.MaxValue;

    /// <summary>The maximum number of JSON values in such a response from <c>/apis/</c>, which includes aggregated APIs.</summary>
    public int MaxResponseValues { get; init; } = int.MaxValue;

    /// <summary>Returns the right that a write needs; called for each write. Null if writes need none. Reads never need one.</summary>
    public Func<IWriteRight>? WriteRight { get; init; }

    public TimeProvider TimeProvider { get; init; } = TimeProvider.System;

    public ILoggerFactory LoggerFactory { get; init; } = NullLoggerFactory.Instance;

    /// <summary>The context of the kubeconfig to use; null means its current context.</summary>
    public string? Context { get; init; }

    /// <summary>If set, requests use this handler instead of the client's own connections. The caller keeps ownership.</summary>
    public HttpMessageHandler? Handler { get; init; }

    /// <summary>Wraps the client's own connections, for example to log the requests. It does not apply to <see cref="Handler"/>.</summary>
    public Func<HttpMessageHandler, HttpMessageHandler>? Intercept { get; init; }

    /// <summary>Whether connections, retries and compression are those of client-go, and not the quick ones for a local network.</summary>
    internal bool IsLikeKubectl { get; init; }

    /// <summary>Whether requests are repeated until <see cref="Timeout"/> while the server is unavailable.</summary>
    internal bool IsPatient { get; init; }

    /// <summary>For a command that has a time limit of its own. A request waits that long for its response. Within that time, it is
    /// repeated after a broken connection, a 503 or a 504, although a write may have been applied. So the caller must accept that a
    /// create finds its own object.</summary>
    public KubeClientOptions Patiently(TimeSpan timeout) => this with { IsPatient = true, Timeout = timeout };

    /// <summary>For a client that must reach any cluster that kubectl reaches. Like kubectl, it has no <see cref="Timeout"/>.</summary>
    public KubeClientOptions LikeKubectl() =>
        this with { IsLikeKubectl = true, Timeout = System.Threading.Timeout.InfiniteTimeSpan, PingInterval = TimeSpan.FromSeconds(30) };

    /// <summary>For a controller: a write waits for the server's own deadline of two minutes. With a quota or an allocation, one request
    /// is several writes to the store, and each can take many seconds on a slow disk.</summary>
    public KubeClientOptions WithLongWrites() => this with { WriteTimeout = TimeSpan.FromSeconds(130) };

    /// <summary>For interactive clients, which must detect an unresponsive server within seconds.</summary>
    public KubeClientOptions WithQuickPings() => this with { PingInterval = TimeSpan.FromSeconds(4) };

    internal TimeSpan TimeoutOf(HttpMethod method) =>
        method == HttpMethod.Get || method == HttpMethod.Head ? Timeout : WriteTimeout ?? Timeout;
}
