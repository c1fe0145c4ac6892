using MiniKube.ControlPlane.ApiServer.Configuration;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Hosting.Options;
using static MiniKube.ControlPlane.ApiServer.Configuration.ConfigurationFile;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>Limits the rate at which Events of the core group are written. Each limit has a token bucket for each of its keys.</summary>
internal sealed class EventRateLimit : IValidatingAdmission
{
    public const string PluginName = "EventRateLimit";

    private readonly (string Type, Func<string, bool> TryTake)[] _limits;

    /// <param name="newBuckets">Makes the buckets of a limit. The result takes a token for a key, if there is one.</param>
    /// <exception cref="ConfigurationException">There are no limits.</exception>
    public EventRateLimit(IReadOnlyList<EventLimit> limits, Func<EventLimit, Func<string, bool>> newBuckets)
    {
        Require(limits.Count > 0, $"admission plugin \"{PluginName}\"",
            "limits: must not be empty; set them in the file of --admission-control-config-file");
        _limits = [.. limits.Select(l => (l.Type, newBuckets(l)))];
    }

    public string Name => PluginName;

    public bool Handles(AdmissionOperation operation) => operation is AdmissionOperation.Create or AdmissionOperation.Update;

    public ValueTask ValidateAsync(AdmissionAttributes attributes, CancellationToken cancellationToken)
    {
        if (!attributes.Is("", "events") || attributes.DryRun) return default;

        // A refused event still takes a token from the other limits.
        List<string> reached = [];
        foreach (var (type, tryTake) in _limits)
        {
            var key = KeyOf(type, attributes);
            if (!tryTake(key)) reached.Add($"limit reached on type {type} for key {key}");
        }

        if (reached.Count == 0) return default;
        var why = reached is [var only] ? only : $"[{string.Join(", ", reached)}]";

        // Without a time to retry, clients drop the event instead of sending it again.
        throw new StatusException(ApiErrors.TooManyRequests($"Too many requests: {why}").Status with { Details = null });
    }

    private static string KeyOf(string type, AdmissionAttributes attributes) => type switch
    {
        "Namespace" => attributes.Namespace,
        "User" => attributes.User.Name,
        "SourceAndObject" when attributes.Object?.As<Event>() is { Source: var source, InvolvedObject: var about } =>
            string.Concat(source?.Component, source?.Host, about?.Kind, about?.Namespace, about?.Name, about?.Uid, about?.ApiVersion),
        _ => "",
    };
}

/// <summary>The settings of <see cref="EventRateLimit"/>.</summary>
internal sealed record EventRateSettings : ConfigurationDocument
{
    public EventLimit[] Limits { get => field ?? []; init; }

    /// <exception cref="ConfigurationException">A limit is invalid.</exception>
    public EventLimit[] Validated()
    {
        Expect("Configuration", "eventratelimit.admission.k8s.io/v1alpha1");
        foreach (var (i, limit) in Limits.Index())
        {
            RequireOneOf(limit.Type, $"limits[{i}].type", "Namespace", "Server", "SourceAndObject", "User");
            Require(limit.Burst > 0, $"limits[{i}].burst", $"Invalid value: {limit.Burst}: must be positive");
            Require(limit.Qps > 0, $"limits[{i}].qps", $"Invalid value: {limit.Qps}: must be positive");
            Require(limit.CacheSize >= 0 || limit.Type == "Server", $"limits[{i}].cacheSize",
                $"Invalid value: {limit.CacheSize}: must not be negative");
        }

        return Limits;
    }
}

/// <param name="CacheSize">Unlike Kubernetes, the server keeps each bucket until it is full again, however many there are.</param>
internal sealed record EventLimit(string Type = "", int Qps = 0, int Burst = 0, int CacheSize = 0);
