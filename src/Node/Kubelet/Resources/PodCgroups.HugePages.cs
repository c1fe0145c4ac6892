namespace MiniKube.Node.Kubelet.Resources;

public sealed partial class PodCgroups
{
    /// <summary>What the machine has. Without any pages, the controller <c>hugetlb</c> is not used.</summary>
    public HugePages HugePages { get; init; } = HugePages.None;

    /// <summary>Limits a pod to the pages that it has requested, if the controller is available. Both drivers use this, because systemd
    /// does not manage that controller.</summary>
    internal void LimitHugePages(string path, HugePages requested)
    {
        var sizes = HugePages.Bytes.Where(pages => pages.Value > 0).Select(pages => pages.Key).ToList();
        if (sizes.Count == 0) return;
        var tree = Unified ? mountPoint : Controller("hugetlb");
        if (Unified) EnableControllers(path, "+hugetlb");
        else if (Trees().Contains(tree)) Directory.CreateDirectory(tree + path);
        var limit = Unified ? "max" : "limit_in_bytes";
        foreach (var size in sizes)
        {
            var (name, bytes) = (HugePages.KernelName(size), requested.Bytes.GetValueOrDefault(size));
            Write(tree + path, $"hugetlb.{name}.{limit}", bytes);
            // Makes mmap fail, so that a program can fall back to ordinary pages instead of getting SIGBUS later.
            Write(tree + path, $"hugetlb.{name}.rsvd.{limit}", bytes);
        }
    }
}
