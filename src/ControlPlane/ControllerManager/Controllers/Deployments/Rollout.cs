using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Deployments;

/// <summary>The state of a planning run: a Deployment with its ReplicaSets, including the changes that were decided so
/// far. Used during one call of <see cref="DeploymentPlan"/> only.</summary>
internal sealed class Rollout
{
    private readonly Dictionary<string, ReplicaSet> _originals;
    private readonly List<ReplicaSet> _sets;
    private readonly List<(string Name, int Size)> _scalings = [];

    public Rollout(Deployment deployment, IEnumerable<ReplicaSet> sets)
    {
        Deployment = deployment;
        Bounds = RolloutBounds.Of(deployment);
        _sets = [.. sets.OrderBy(s => s.Metadata?.CreationTimestamp?.Value).ThenBy(s => s.Name, StringComparer.Ordinal)];
        _originals = _sets.ToDictionary(s => s.Name, StringComparer.Ordinal);
        // Two ReplicaSets can have the same template after a hash collision. The older one is used.
        CurrentName = _sets.FirstOrDefault(s => TemplateFingerprint.Same(s.Spec?.Template, deployment.Spec?.Template))?.Name;
    }

    public Deployment Deployment { get; }

    public RolloutBounds Bounds { get; }

    public string? CurrentName { get; private set; }

    /// <summary>The ReplicaSet of the current template, or null if it does not exist yet.</summary>
    public ReplicaSet? Current => _sets.FirstOrDefault(s => s.Name == CurrentName);

    /// <summary>Oldest first.</summary>
    public IReadOnlyList<ReplicaSet> Old => [.. _sets.Where(s => s.Name != CurrentName)];

    public IReadOnlyList<ReplicaSet> All => _sets;

    public ReplicaSet? Created { get; private set; }

    /// <summary>In the order in which they were scaled, which the events show.</summary>
    public IReadOnlyList<ReplicaSetUpdate> Updates =>
    [
        .. _sets.Where(s => _originals.TryGetValue(s.Name, out var before) && !ReferenceEquals(before, s))
            .OrderBy(s => _scalings.FindIndex(scaling => scaling.Name == s.Name))
            .Select(s => new ReplicaSetUpdate(s, SizeOf(_originals[s.Name])) { Sizes = SizesOf(s) }),
    ];

    public static int SizeOf(ReplicaSet set) => set.Spec?.Replicas ?? 1;

    /// <summary>The sum of the sizes, or the largest integer if it is more.</summary>
    public static int SizeOf(IEnumerable<ReplicaSet> sets) => int.CreateSaturating(sets.Sum(s => (long)SizeOf(s)));

    public static int AvailableOf(ReplicaSet set) => set.Status?.AvailableReplicas ?? 0;

    public void AddCurrent(ReplicaSet created)
    {
        Created = created;
        CurrentName = created.Name;
        _sets.Add(created);
    }

    public void Replace(ReplicaSet set) => _sets[_sets.FindIndex(s => s.Name == set.Name)] = set;

    /// <summary>Scales a ReplicaSet. False if it has that size already.</summary>
    public bool Resize(ReplicaSet set, int size)
    {
        if (SizeOf(set) == size) return false;
        _scalings.Add((set.Name, size));
        RecordBounds(set with { Spec = set.Spec! with { Replicas = size } });
        return true;
    }

    /// <summary>Scales a ReplicaSet, and records the size of the Deployment even if that of the ReplicaSet stays the same.</summary>
    public void Rescale(ReplicaSet set, int size)
    {
        if (!Resize(set, size) && !RevisionAnnotations.Same(AnnotationsWithBounds(set), set.Annotations)) RecordBounds(set);
    }

    /// <summary>The size to which the current ReplicaSet can be scaled without exceeding the surge.</summary>
    public int AllowedSizeOfCurrent(int currentSize)
    {
        if (!RolloutBounds.IsRolling(Deployment)) return Bounds.Replicas;
        var room = Bounds.MaxTotal - SizeOf(All);
        return room <= 0 ? currentSize : currentSize + Math.Min(room, Bounds.Replicas - currentSize);
    }

    private int[] SizesOf(ReplicaSet set) => [.. _scalings.Where(scaling => scaling.Name == set.Name).Select(scaling => scaling.Size)];

    private void RecordBounds(ReplicaSet set) =>
        Replace(set with { Metadata = set.Metadata! with { Annotations = AnnotationsWithBounds(set) } });

    private IReadOnlyDictionary<string, string> AnnotationsWithBounds(ReplicaSet set) =>
        RevisionAnnotations.WithSize(set.Annotations, Bounds.Replicas, Bounds.MaxTotal);
}
