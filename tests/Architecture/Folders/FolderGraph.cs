namespace MiniKube.Architecture.Tests.Folders;

/// <summary>Which top-level folders of a project use which. The root folder is one of them, and <c>Program.cs</c> is another.</summary>
internal sealed class FolderGraph(IEnumerable<TypeUse> uses)
{
    public const string Root = "the root folder";

    /// <summary>For each folder, one example for every other folder that it uses.</summary>
    private readonly ILookup<string, TypeUse> _edges = uses.Where(use => FolderOf(use.File) != FolderOf(use.DeclaredIn))
        .DistinctBy(use => (FolderOf(use.File), FolderOf(use.DeclaredIn))).ToLookup(use => FolderOf(use.File));

    /// <summary>Takes a path that is relative to the project.</summary>
    public static string FolderOf(string file) => file.Split('/') switch
    {
        ["Program.cs"] => file,
        [_] => Root,
        var parts => parts[0],
    };

    /// <summary>Describes the shortest cycle with one example for each step. Returns null if there is no cycle.</summary>
    public string? DescribeCycle()
    {
        var cycle = _edges.Select(edges => ShortestCycleFrom(edges.Key)).OfType<TypeUse[]>().MinBy(steps => steps.Length);
        return cycle is null ? null : string.Join(" -> ", cycle.Append(cycle[0]).Select(step => FolderOf(step.File)))
            + string.Concat(cycle.Select(step => $"\n  {step.File} uses {step.Type} of {step.DeclaredIn}"));
    }

    private TypeUse[]? ShortestCycleFrom(string start)
    {
        var reached = new HashSet<string>();
        var paths = new Queue<TypeUse[]>(_edges[start].Select(step => (TypeUse[])[step]));
        while (paths.TryDequeue(out var path))
        {
            var end = FolderOf(path[^1].DeclaredIn);
            if (end == start) return path;
            if (!reached.Add(end)) continue;
            foreach (var step in _edges[end]) paths.Enqueue([.. path, step]);
        }

        return null;
    }
}
