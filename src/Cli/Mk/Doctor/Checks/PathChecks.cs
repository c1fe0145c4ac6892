using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Doctor.Checks;

/// <summary>Whether the connections between the cluster's own processes can be opened.</summary>
internal static class PathChecks
{
    /// <summary>The paths of one kind that lead to one node, or else come from one node, are one finding.</summary>
    public static IEnumerable<Finding> AreOpen(Facts facts) =>
        from ofKind in facts.Paths.Where(each => each.Result.HasFailed).GroupBy(each => each.Path.Kind)
        let hasOneSource = ofKind.DistinctBy(each => each.Path.FromNode).Count() == 1
        from same in ofKind.GroupBy(each => hasOneSource ? each.Path.FromNode : each.Path.ToNode)
        select Explain([.. same.Select(each => each.Path)], same.First().Result.Failure!);

    public static string? Untried(Facts facts) => ServiceChecks.Untried(facts.Paths.Select(each => each.Result));

    private static Finding Explain(List<PlannedPath> paths, string failure)
    {
        var sources = Advice.List(paths.Select(path => path.From));
        var targets = Advice.List(paths.Select(path => path.To));
        var fromNodes = Advice.List(paths.Select(path => path.FromNode));
        var toNodes = Advice.List(paths.Select(path => path.ToNode));
        var ports = Advice.List(paths.Select(path => $"{path.Trial.Port}"));
        var kind = paths[0].Kind;
        return new Finding($"{sources} cannot reach {targets}: {failure}", $"{Effect(kind)} The processes at both ends run.",
            $"let the firewalls and the network pass TCP port {ports} from {fromNodes} to {toNodes}")
        {
            Role = kind == PathKind.StoreClient ? Role.Cause : Role.Harm,
            Part = kind == PathKind.StorePeer ? Part.StorePath : Part.Connection,
            Places = [.. paths.SelectMany(path => (string[])[path.FromNode, path.ToNode]).Distinct()],
            Paths = [.. paths.Select(path => new BrokenPath(path.From, path.To))],
        };
    }

    private static string Effect(PathKind kind) => kind switch
    {
        PathKind.StorePeer => "These members cannot form a majority, so the loss of another member can stop all writes.",
        PathKind.StoreClient => "An API server needs the other members only while the one on its own machine does not work.",
        PathKind.ApiServer => "Requests to the Service kubernetes fail whenever they are sent to that API server.",
        PathKind.Kubelet => "Logs, exec and port-forward fail for the pods of that node, through that API server.",
        _ => "`mk status`, `mk doctor` and the console cannot examine that machine from there.",
    };
}
