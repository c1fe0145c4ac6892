using MiniKube.ControlPlane.Scheduler.Configuration;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.Scheduler.Plugins.TopologySpread;

/// <param name="Defaults">The constraints of pods that have none. Their selector comes from each pod's Services and controller.</param>
/// <param name="IsSystem">Whether these are Kubernetes' own defaults, which also score nodes that lack one of the labels.</param>
internal sealed record SpreadArguments(IReadOnlyList<TopologySpreadConstraint> Defaults, bool IsSystem)
{
    public const string Hard = "DoNotSchedule";
    public const string Soft = "ScheduleAnyway";

    public static SpreadArguments Default { get; } = new(
        [
            new() { TopologyKey = WellKnownLabels.Hostname, MaxSkew = 3, WhenUnsatisfiable = Soft },
            new() { TopologyKey = WellKnownLabels.Zone, MaxSkew = 5, WhenUnsatisfiable = Soft },
        ],
        IsSystem: true);

    /// <exception cref="ConfigurationException">A constraint is not valid, or does not go with the type.</exception>
    public static SpreadArguments Read(YamlObject arguments)
    {
        var constraints = arguments.List("defaultConstraints").Select(ReadConstraint).ToList();
        if (constraints.CountBy(c => $"{{{c.TopologyKey}, {c.WhenUnsatisfiable}}}").FirstOrDefault(c => c.Value > 1).Key is { } twice)
            throw new ConfigurationException($"{arguments.Path}.defaultConstraints: Duplicate value: \"{twice}\"");
        return arguments.Text("defaultingType") switch
        {
            "List" => new SpreadArguments(constraints, IsSystem: false),
            null or "System" when constraints.Count == 0 => Default,
            null or "System" => throw new ConfigurationException(
                $"{arguments.Path}.defaultingType: Invalid value: \"System\": when .defaultConstraints are not empty"),
            var other => throw new ConfigurationException(
                $"{arguments.Path}.defaultingType: Unsupported value: \"{other}\": supported values: \"System\", \"List\""),
        };
    }

    /// <summary>The default constraints of one kind, still without a selector.</summary>
    public IReadOnlyList<SpreadConstraint> DefaultsFor(string whenUnsatisfiable) =>
        SpreadConstraint.Of(new Pod(), new PodSpec { TopologySpreadConstraints = Defaults }, whenUnsatisfiable);

    private static TopologySpreadConstraint ReadConstraint(YamlObject entry)
    {
        var constraint = new TopologySpreadConstraint
        {
            TopologyKey = entry.Text("topologyKey") ?? "",
            MaxSkew = entry.Number("maxSkew") ?? 0,
            WhenUnsatisfiable = entry.Text("whenUnsatisfiable") ?? "",
            MinDomains = entry.Number("minDomains"),
            NodeAffinityPolicy = entry.Text("nodeAffinityPolicy"),
            NodeTaintsPolicy = entry.Text("nodeTaintsPolicy"),
        };
        if (constraint.MaxSkew <= 0) throw Invalid("maxSkew: not in valid range (0, inf)");
        if (NameRules.QualifiedName(constraint.TopologyKey) is { } problem) throw Invalid($"topologyKey: {problem}");
        if (constraint.WhenUnsatisfiable is not (Hard or Soft))
            throw Invalid($"whenUnsatisfiable: supported values: \"{Hard}\", \"{Soft}\"");
        if (entry.Object("labelSelector") is not null)
            throw Invalid("labelSelector: Forbidden: constraint must not define a selector, as they deduced for each pod");
        entry.Accept("matchLabelKeys"); // Kubernetes ignores them here.
        entry.RefuseOthers();
        return constraint;

        ConfigurationException Invalid(string message) => new($"{entry.Path}.{message}");
    }
}
