using System.Globalization;
using System.IO.Enumeration;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Selectors;

namespace MiniKube.Node.Simulator.Behaviors;

/// <summary>Makes pods behave as if they had certain annotations. A criterion that is null selects all pods.</summary>
/// <param name="Name">A <c>*</c> stands for any text.</param>
public sealed record PodRuleSpec(IReadOnlyDictionary<string, string> Annotations, string? Namespace = null, string? Name = null,
    string? LabelSelector = null)
{
    /// <exception cref="FormatException">The rule is not valid.</exception>
    public void Validate() => _ = new PodRule("", this);
}

/// <summary>A rule that is in force.</summary>
public sealed class PodRule
{
    private readonly Selector _labels;

    /// <exception cref="FormatException">The rule is not valid.</exception>
    internal PodRule(string id, PodRuleSpec spec)
    {
        List<string> problems = [];
        if (spec.Annotations.Count == 0) problems.Add("a rule needs at least one annotation");
        problems.AddRange(spec.Annotations.Keys.Where(key => !key.StartsWith(SimulatorKeys.Prefix, StringComparison.Ordinal))
            .Select(key => $"{key} must start with {SimulatorKeys.Prefix}"));
        Settings = BehaviorSettings.Read(spec.Annotations.ToDictionary(a => a.Key, a => a.Value ?? "", StringComparer.Ordinal), problems);
        if (spec.Namespace is not null && NameRules.Dns1123Label(spec.Namespace) is not null)
            problems.Add($"\"{spec.Namespace}\" is not the name of a namespace");
        if (spec.Name is not null && NameRules.Dns1123Subdomain(spec.Name.Replace('*', 'x')) is not null)
            problems.Add($"\"{spec.Name}\" is not the name of a pod, or a pattern with *");
        if (problems.Count > 0) throw new FormatException(string.Join("; ", problems));
        (Id, Spec, _labels) = (id, spec, Selector.Parse(spec.LabelSelector));
    }

    public string Id { get; }

    public PodRuleSpec Spec { get; }

    internal IReadOnlyList<BehaviorSetting> Settings { get; }

    internal bool Selects(Pod pod) => (Spec.Namespace is null || Spec.Namespace == pod.Namespace) && _labels.Matches(pod.Labels)
        && (Spec.Name is null || FileSystemName.MatchesSimpleExpression(Spec.Name, pod.Name, ignoreCase: false));
}

/// <summary>The rules of one simulator. They are kept in memory only. Safe for concurrent use.</summary>
public sealed class PodRules
{
    private readonly Lock _gate = new();
    private volatile PodRule[] _rules = [];
    private long _lastId;

    /// <summary>Is raised for a rule that has been added or removed.</summary>
    internal event Action<PodRule>? Changed;

    /// <summary>Oldest first. A newer rule overrides an older one, and both override the annotations of a pod.</summary>
    public IReadOnlyList<PodRule> All => _rules;

    /// <exception cref="FormatException">The rule is not valid.</exception>
    public PodRule Add(PodRuleSpec spec)
    {
        var rule = new PodRule(Interlocked.Increment(ref _lastId).ToString(CultureInfo.InvariantCulture), spec);
        lock (_gate) _rules = [.. _rules, rule];
        Changed?.Invoke(rule);
        return rule;
    }

    /// <returns>Null if there is no such rule.</returns>
    public PodRule? Remove(string id)
    {
        PodRule? rule;
        lock (_gate) (rule, _rules) = (Array.Find(_rules, r => r.Id == id), Array.FindAll(_rules, r => r.Id != id));
        if (rule is not null) Changed?.Invoke(rule);
        return rule;
    }
}
