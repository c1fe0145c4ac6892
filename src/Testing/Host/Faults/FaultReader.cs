using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using MiniKube.ControlPlane.ApiServer.Aggregation;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Cluster.Manifests;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Faults;

/// <summary>Makes a fault from what the user wrote. A fault that could never fire is refused, because a test would pass without it.
/// </summary>
internal sealed class FaultReader(ServerParts server, ClusterState cluster, TimeProvider time)
{
    /// <summary>Timers cannot wait much longer.</summary>
    private static readonly TimeSpan MaxDuration = TimeSpan.FromDays(20);

    private int _lastId;

    /// <exception cref="StatusException">400, with the name of the field; 410 for a revision that has been compacted.</exception>
    public async Task<ClientFault> ReadAsync(FaultSpec spec, CancellationToken cancellationToken)
    {
        var kind = Array.Find(FaultKinds.All, k => k.Name == spec.Kind) ?? throw ApiErrors.BadRequest(
            $"unknown fault \"{spec.Kind}\"; the faults are {string.Join(", ", FaultKinds.All.Select(k => k.Name))}");
        CheckFields(spec, kind);
        CheckTrigger(spec);
        await server.Storage.Served.CatchUpAsync(cancellationToken);
        var target = Target(spec, spec.Resource, spec.Namespace, spec.Name, Verbs(spec.Verbs, kind.Verbs, "verbs"), kind.IsOfWatches);
        var counted = Counted(spec, kind, target) with { Content = spec.AtContent };
        var plan = new FaultPlan("", spec, target with { Content = spec.Content }, counted, await cluster.RevisionAsync(cancellationToken))
        {
            Delay = Duration(spec.Delay, "delay"),
            RetryAfter = Duration(spec.RetryAfter, "retryAfter"),
            Duration = Duration(spec.Duration, "duration"),
        };
        Require(plan.RetryAfter?.Ticks % TimeSpan.TicksPerSecond is null or 0, "retryAfter must be a whole number of seconds");
        Require(!(spec.Revision > plan.AddedAt), $"revision {spec.Revision} is in the future; the cluster is at {plan.AddedAt}");
        if (spec.Revision is { } revision) await cluster.RequireReadableAsync(revision, target.Resource, cancellationToken);
        return kind.Create(plan with { Id = Interlocked.Increment(ref _lastId).ToString(CultureInfo.InvariantCulture) }, time);
    }

    private static void CheckFields(FaultSpec spec, FaultKind kind)
    {
        (string Name, object? Value)[] optional =
        [
            ("verbs", spec.Verbs), ("delay", spec.Delay), ("revision", spec.Revision), ("retryAfter", spec.RetryAfter),
            ("touch", spec.Touch), ("times", spec.Times),
        ];
        foreach (var (name, value) in optional)
            Require(value is null || kind.Fields.Contains(name), $"{name} does not apply to the fault \"{kind.Name}\"");
        (string Name, string? Value)[] texts =
        [
            ("user", spec.User), ("userAgent", spec.UserAgent), ("resource", spec.Resource), ("namespace", spec.Namespace),
            ("name", spec.Name), ("atUser", spec.AtUser), ("atResource", spec.AtResource), ("atNamespace", spec.AtNamespace),
            ("atName", spec.AtName),
        ];
        foreach (var (name, value) in texts) Require(value?.Trim() is not "", $"{name} must not be empty");
        (string Name, long? Value)[] numbers = [("times", spec.Times), ("revision", spec.Revision), ("atWrite", spec.AtWrite)];
        foreach (var (name, value) in numbers) Require(value is null or > 0, $"{name} must be at least 1");
    }

    private static void CheckTrigger(FaultSpec spec) => Require(
        spec.AtWrite is not null || (!HasOwnTrigger(spec) && spec.OnlyChanges is null),
        "atUser, atVerb, atResource, atNamespace, atName and onlyChanges need atWrite");

    private static bool HasOwnTrigger(FaultSpec spec) =>
        (spec.AtUser ?? spec.AtVerb ?? spec.AtResource ?? spec.AtNamespace ?? spec.AtName) is not null;

    /// <summary>Unless it says otherwise, a fault that selects writes counts those, and any other fault counts all.</summary>
    private FaultTarget Counted(FaultSpec spec, FaultKind kind, FaultTarget target) => HasOwnTrigger(spec)
        ? Target(spec, spec.AtResource, spec.AtNamespace, spec.AtName,
            Verbs(spec.AtVerb is { } verb ? [verb] : null, FaultKinds.Writes, "atVerb"), isOfWatches: false)
        : (target.Verbs ?? kind.Verbs).Intersect(FaultKinds.Writes, StringComparer.Ordinal).Any() ? target
        : new FaultTarget();

    private FaultTarget Target(FaultSpec spec, string? resource, string? ns, string? name, IReadOnlyList<string>? verbs, bool isOfWatches)
    {
        Require(name is null || !name[..^1].Contains('*', StringComparison.Ordinal), $"name \"{name}\": * is only allowed at the end");
        if (resource?.Split('/', 2) is not [var word, ..] parts) return new FaultTarget(Namespace: ns, Name: name, Verbs: verbs);
        var own = server.Storage.Served.Current.Types;
        IReadOnlyList<ResourceType> all =
            [.. own, .. server.Services.GetRequiredService<AggregatedApis>().Current.SelectMany(api => api.Resources)];
        var subresource = parts.ElementAtOrDefault(1);
        if (spec.AllowUnserved == true && all.Find(word) is null && word.Split('.', 2) is [var plural, var group])
            return new FaultTarget(new(group, plural), subresource, ns, name, verbs);
        var type = all.Find(word) ?? throw ApiErrors.BadRequest($"the server doesn't have a resource type \"{word}\"");
        Require(subresource is null or "" || type.Subresources.Any(s => s.Name == subresource),
            $"{type.GroupResource} has no subresource \"{subresource}\"");
        Require(ns is null || type.Namespaced, $"{type.GroupResource} is not namespaced");
        Require(!isOfWatches || (subresource is null or "" && type.Can("watch")), $"{resource} cannot be watched");
        Require(!isOfWatches || own.Contains(type), $"the watches of {type.GroupResource} are served by an aggregated API server");
        return new FaultTarget(type.GroupResource, subresource, ns, name, verbs);
    }

    private static IReadOnlyList<string>? Verbs(IReadOnlyList<string>? verbs, string[] supported, string field)
    {
        Require(verbs is not [], $"{field} must not be empty");
        foreach (var verb in verbs ?? [])
            Require(supported.Contains(verb), $"{field}: unsupported value \"{verb}\"; supported values: {string.Join(", ", supported)}");
        return verbs;
    }

    private static TimeSpan? Duration(string? text, string field) => text is null ? null
        : GoDuration.TryParse(text, out var duration) && duration > TimeSpan.Zero && duration <= MaxDuration ? duration
        : throw ApiErrors.BadRequest($"{field} must be a duration above 0 and up to 480h, such as 500ms or 2s, not \"{text}\"");

    private static void Require(bool condition, string message)
    {
        if (!condition) throw ApiErrors.BadRequest(message);
    }
}
