namespace MiniKube.Node.Kubelet.Registration;

/// <summary>The images a node reports: the largest fifty. Pure.</summary>
public static class NodeImages
{
    public const int Most = 50;

    public static IReadOnlyList<ContainerImage> From(IEnumerable<Cri.Image> images) =>
        [.. images.Where(i => Names(i).Any()).OrderByDescending(i => i.Size).Take(Most)
            .Select(i => new ContainerImage { Names = [.. Names(i).Take(5)], SizeBytes = (long)i.Size })];

    private static IEnumerable<string> Names(Cri.Image image) =>
        image.RepoDigests.Where(name => !Runtime.FixedName.Is(name)).Concat(image.RepoTags);
}
