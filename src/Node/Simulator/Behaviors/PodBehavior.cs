namespace MiniKube.Node.Simulator.Behaviors;

/// <summary>What the annotations of a pod, and then the rules that select it, say about its containers.</summary>
/// <param name="Problems">The annotations that are not valid, and have no effect.</param>
internal sealed record PodBehavior(IReadOnlyList<BehaviorSetting> Settings, IReadOnlyList<string> Problems)
{
    public static PodBehavior Of(Pod pod, IEnumerable<PodRule> rules)
    {
        List<string> problems = [];
        var settings = BehaviorSettings.Read(pod.Annotations, problems);
        settings.AddRange(rules.Where(rule => rule.Selects(pod)).SelectMany(rule => rule.Settings));
        problems.AddRange(settings.Where(s => s.Container is not null && pod.Spec.FindContainer(s.Container) is null)
            .Select(s => $"{s.Key}: the pod has no container \"{s.Container}\""));
        return new(settings, problems);
    }

    /// <param name="isMain">Init, sidecar and ephemeral containers follow only the settings that name them.</param>
    public ContainerBehavior For(string container, bool isMain) => Settings
        .Where(s => s.Container is null ? isMain : s.Container == container)
        .Aggregate(ContainerBehavior.Default, (behavior, setting) => setting.Apply(behavior));
}
