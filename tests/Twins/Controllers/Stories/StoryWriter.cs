using static MiniKube.Twins.Tests.Controllers.Stories.Manifests;

namespace MiniKube.Twins.Tests.Controllers.Stories;

/// <summary>Generates the story of a seed. A family creates a workload, and then draws its steps from a list of weighted choices.</summary>
internal sealed partial class StoryWriter
{
    private const int MaxSteps = 17;
    private const int MaxTicks = 26;

    private static readonly (string Name, Action<StoryWriter> Write)[] Families =
    [
        ("deployment", writer => writer.Deployment()),
        ("statefulset", writer => writer.StatefulSet()),
        ("job", writer => writer.Job()),
        ("daemonset", writer => writer.DaemonSet()),
        ("cronjob", writer => writer.CronJob()),
        ("nodes", writer => writer.FailingNodes()),
        ("job", writer => writer.Job()),
        ("autoscaler", writer => writer.Autoscaler()),
        ("deployment", writer => writer.Deployment()),
        ("volumes", writer => writer.Volumes()),
        ("statefulset", writer => writer.StatefulSet()),
        ("replicaset", writer => writer.ReplicaSet()),
        ("job", writer => writer.Job()),
    ];

    private readonly Random _random;
    private readonly List<Step> _steps = [];
    private readonly List<Request> _setUp = [Request.Create("namespaces", new { metadata = new { name = Story.Namespace } })];
    private readonly List<Action> _choices = [];

    // Neighbouring seeds would begin with similar numbers.
    private StoryWriter(int seed) => _random = new Random((int)((ulong)seed * 0x9E3779B97F4A7C15 >> 33));

    private int Ticks => _steps.Sum(step => step.Ticks);

    public static Story Write(int seed)
    {
        var (family, write) = Families[seed % Families.Length];
        var writer = new StoryWriter(seed);
        write(writer);
        return new Story(seed, family, writer._steps);
    }

    private T OneOf<T>(params T[] values) => values[_random.Next(values.Length)];

    private bool Chance(int percent) => _random.Next(100) < percent;

    private int Between(int first, int last) => _random.Next(first, last + 1);

    private void Add(Act act, int ticks = 1, params Request[] requests) => _steps.Add(new Step(act, _random.Next(), ticks, requests));

    private void Send(params Request[] requests) => Add(Act.Nothing, 1, requests);

    private void Choice(int weight, Action write) => _choices.AddRange(Enumerable.Repeat(write, weight));

    private void Choices(int weight, params Act[] acts)
    {
        foreach (var act in acts) Choice(weight, () => Add(act));
    }

    /// <summary>Sends the set-up, and then creates the workload.</summary>
    private void Begin(Request workload)
    {
        Send([.. _setUp]);
        Send(workload);
    }

    private void DrawSteps(int untilTick = MaxTicks)
    {
        while (_steps.Count < MaxSteps && Ticks < untilTick) OneOf([.. _choices])();
    }

    /// <summary>What happens to the pods of any workload.</summary>
    private void PodChoices()
    {
        Choices(3, Act.Progress, Act.ProgressAll);
        Choices(2, Act.Delete);
        Choices(1, Act.Start, Act.StartUnready, Act.BecomeUnready, Act.Reject, Act.Stop, Act.ForceDelete, Act.Evict);
        Choice(1, () => Add(Act.Nothing, Between(1, 3)));
    }

    private void RolloutChoice(int weight, string workload) => Choice(weight, () => Send(Image(workload, OneOf("v1", "v2", "v2", "v3"))));

    private void ScaleChoice(int weight, string workload) => Choice(weight, () => Send(Spec(workload, new { replicas = Between(0, 5) })));

    private void MaybeRefusals()
    {
        if (!Chance(25)) return;
        var refuses = Chance(30);
        if (refuses) _setUp.Add(Refusal(true));
        Choice(5, () =>
        {
            refuses = !refuses;
            Add(refuses ? Act.Delete : Act.Nudge, 1, Refusal(refuses));
        });
    }

    /// <summary>The workload is deleted in one of the three ways, and created again, perhaps while its pods still exist.</summary>
    private void MaybeDeletion(string workload, Request create)
    {
        if (!Chance(25)) return;
        Choice(2, () =>
        {
            Send(Request.Delete($"{workload}/a", OneOf("Background", "Foreground", "Orphan")));
            Add(OneOf(Act.Progress, Act.Stop, Act.Delete));
            Send(create);
        });
    }

    private void MaybeBudget(int percent = 30)
    {
        if (!Chance(percent)) return;
        var size = OneOf<object>(1, 1, 2, "50%");
        var isMinimum = Chance(50);
        var spec = new
        {
            selector = Selector,
            minAvailable = isMinimum ? size : null,
            maxUnavailable = isMinimum ? null : size,
            unhealthyPodEvictionPolicy = OneOf(null, null, "AlwaysAllow"),
        };
        _setUp.Add(Request.Create("poddisruptionbudgets", new { metadata = Metadata, spec }));
        Choices(4, Act.Evict);
    }

    private void MaybeService(int percent = 20)
    {
        if (!Chance(percent)) return;
        var spec = new
        {
            selector = Labels,
            clusterIP = OneOf(null, "None"),
            ipFamilies = new[] { "IPv4" },
            ipFamilyPolicy = "SingleStack",
            ports = new[] { new { port = 80, targetPort = OneOf<object>(8080, "web", "web", "missing") } },
            publishNotReadyAddresses = Chance(25),
            trafficDistribution = OneOf(null, null, "PreferSameZone", "PreferSameNode"),
        };
        _setUp.Add(Request.Create("services", new { metadata = Metadata, spec }));
        Choice(1, () => Send(Spec("services", new { publishNotReadyAddresses = Chance(50) })));
        Choice(1, () => Send(Spec("services", new { selector = new { app = OneOf("a", "other") } })));
    }
}
