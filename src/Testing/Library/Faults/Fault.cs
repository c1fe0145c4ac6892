using MiniKube.Testing.Faults;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing;

/// <summary>Something that goes wrong for one client of a cluster. A fault is an immutable description: each method returns a new one,
/// and <c>TestCluster.InjectAsync</c> puts it into effect. Its text is the arguments of <c>mk fault add</c>.</summary>
/// <example><c>await using var fault = await cluster.InjectAsync(user, Fault.Conflict().On("deployments").Times(2));</c></example>
public sealed class Fault : IEquatable<Fault>
{
    private Fault(FaultSpec spec) => Spec = spec;

    /// <summary>The first word of the text, such as <c>lag</c> or <c>crash</c>.</summary>
    public string Kind => Spec.Kind;

    /// <summary>The fault as the host takes it, with an empty user.</summary>
    internal FaultSpec Spec { get; }

    /// <summary>The client's watches get their events late, but all of them and in order.</summary>
    /// <param name="delay">How late. By default, events are withheld until the fault is released.</param>
    public static Fault LagWatches(TimeSpan? delay = null) => new(new("lag", "") { Delay = FaultText.Of(delay) });

    /// <summary>The client's watches end, and it lists an older state. It catches up when the fault is released.</summary>
    /// <param name="resourceVersion">That of the older state. The default is the state when the fault is injected, which is useful with
    /// <see cref="AtWrite"/>.</param>
    public static Fault RewindWatches(string? resourceVersion = null) =>
        new(new("rewind", "") { Revision = resourceVersion is null ? null : FaultText.Number<long>("--revision", resourceVersion) });

    /// <summary>The client's watches get no events. When the fault is released they end with 410 Gone, so the client must list again,
    /// and never sees an object that came and went in the meantime.</summary>
    public static Fault ExpireWatches() => new(new("expire", ""));

    /// <summary>The client's watches stay open, even beyond their timeout, but get neither events nor bookmarks. They are closed when
    /// the fault is released.</summary>
    public static Fault SilenceWatches() => new(new("silence", ""));

    /// <summary>A write is applied, and the request is reset instead of answered.</summary>
    public static Fault LoseResponse() => new(new("lose-response", ""));

    /// <summary>A write is applied, and its response waits until the fault is released. The client is paused in the middle of its work,
    /// while its watches and its other requests go on.</summary>
    public static Fault HoldResponse() => new(new("hold-response", ""));

    /// <summary>An update, patch or delete that is conditional on a resourceVersion is refused with 409 Conflict.</summary>
    /// <param name="touch">Also gives the object a new resourceVersion, so that an event follows, as after a real conflict. Other clients
    /// see that event too.</param>
    public static Fault Conflict(bool touch = false) => new(new("conflict", "") { Touch = touch ? true : null });

    /// <summary>Requests are refused with 429 Too Many Requests.</summary>
    /// <param name="retryAfter">The Retry-After header, in whole seconds. The default is one second.</param>
    public static Fault Throttle(TimeSpan? retryAfter = null) => new(new("throttle", "") { RetryAfter = FaultText.Of(retryAfter) });

    /// <summary>Requests are refused with 503 Service Unavailable.</summary>
    public static Fault Unavailable() => new(new("unavailable", ""));

    /// <summary>A write is applied but not answered. From then on nothing of the client gets through, until the fault is released.
    /// </summary>
    /// <param name="write">Which of the client's writes, counted from 1 since the fault was injected. <see cref="On"/> and
    /// <see cref="ForVerbs"/> select the writes that count.</param>
    public static Fault CrashAfterWrite(int write = 1) => new Fault(new("crash", "")).AtWrite(write);

    /// <summary>Reads what <see cref="ToString"/> returns. The cluster checks the values when the fault is injected.</summary>
    /// <exception cref="FormatException">The kind or a flag is unknown, or a flag has no valid value.</exception>
    public static Fault Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return new Fault(FaultText.Parse(text));
    }

    /// <summary>Limits the fault to a resource, and optionally to one object or namespace.</summary>
    /// <param name="resource">As kubectl names it: <c>pods</c>, <c>deploy</c>, <c>widgets.example.com</c>. Without a subresource, such as
    /// <c>pods/status</c>, all are included; <c>pods/</c> is the resource alone. Null for all resources.</param>
    /// <param name="name">Null for all objects. A final <c>*</c> stands for any text.</param>
    /// <param name="namespaceName">Null for all namespaces.</param>
    public Fault On(string? resource, string? name = null, string? namespaceName = null) => new(Spec with
    {
        Resource = NotEmpty(resource, "resource"),
        Name = NotEmpty(name, "name"),
        Namespace = NotEmpty(namespaceName, "namespace"),
    });

    /// <summary>Limits the fault to some of get, list, watch, create, update, patch, delete and deletecollection.</summary>
    public Fault ForVerbs(params string[] verbs) => new(Spec with { Verbs = NotEmpty(string.Join(',', verbs), "verbs")!.Split(',') });

    /// <summary>Limits the fault to requests whose User-Agent header contains a text, for clients that share a user.</summary>
    public Fault ForUserAgent(string text) => new(Spec with { UserAgent = NotEmpty(text, "user-agent") });

    /// <summary>Limits how many requests or watches the fault affects. By default there is no limit, except that a fault of requests with
    /// <see cref="AtWrite"/> affects one.</summary>
    public Fault Times(int count) => new(Spec with { Times = Positive(count, nameof(count)) });

    /// <summary>Releases the fault when this time has passed since it started.</summary>
    public Fault Lasting(TimeSpan duration) => new(Spec with { Duration = FaultText.Of(duration) });

    /// <summary>Starts the fault at one of the client's writes, which is the first to be affected. Writes count if they succeed. Those to
    /// Leases and Events count only if the resource is named.</summary>
    /// <param name="write">Counted from 1 since the fault was injected. If the other arguments are null, a fault of watches counts all
    /// writes, and a fault of requests those that it selects.</param>
    /// <param name="verb">Counts only writes with this verb.</param>
    /// <param name="resource">Counts only writes to this resource, named as in <see cref="On"/>.</param>
    /// <param name="name">Counts only writes to this object. A final <c>*</c> stands for any text.</param>
    /// <param name="namespaceName">Counts only writes in this namespace.</param>
    /// <param name="user">Counts the writes of this user instead of the client's. A crash then cuts the client off before that write.
    /// </param>
    public Fault AtWrite(int write, string? verb = null, string? resource = null, string? name = null, string? namespaceName = null,
        string? user = null)
    {
        var spec = Spec with
        {
            AtWrite = Positive(write, nameof(write)),
            AtVerb = NotEmpty(verb, "at-verb"),
            AtResource = NotEmpty(resource, "at-resource"),
            AtName = NotEmpty(name, "at-name"),
            AtNamespace = NotEmpty(namespaceName, "at-namespace"),
            AtUser = NotEmpty(user, "at-user"),
        };
        return new Fault(spec);
    }

    /// <summary>Does not count the writes that leave their object as it is, of which an operator may send any number. This needs
    /// <see cref="AtWrite"/>.</summary>
    public Fault CountingOnlyChanges() => new(Spec with { OnlyChanges = true });

    /// <summary>The arguments of <c>mk fault add</c> without the user, such as <c>crash --resource=secrets --at-write=2</c>.</summary>
    public override string ToString() => FaultText.Format(Spec);

    /// <summary>Faults are equal if their texts are.</summary>
    public bool Equals(Fault? other) => ToString() == other?.ToString();

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as Fault);

    /// <inheritdoc/>
    public override int GetHashCode() => StringComparer.Ordinal.GetHashCode(ToString());

    private static int Positive(int number, string parameter)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(number, parameter);
        return number;
    }

    /// <summary>An empty selector is refused, because it would widen the fault to everything.</summary>
    private static string? NotEmpty(string? value, string flag) =>
        value is "" ? throw new ArgumentException($"The fault's {flag} must not be empty.") : value;
}
