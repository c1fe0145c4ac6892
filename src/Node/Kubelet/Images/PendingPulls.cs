using System.Collections.Concurrent;
using System.Text;
using MiniKube.Node.Kubelet.Runtime;
using MiniKube.Node.Kubelet.Volumes;

namespace MiniKube.Node.Kubelet.Images;

/// <param name="Name">As the runtime lists it.</param>
/// <param name="IdBefore">The image that had this name before the pull, if any.</param>
/// <param name="File">Exists if the pull uses credentials.</param>
public sealed record PendingPull(ImageName Name, string? IdBefore, string File);

/// <summary>The pulls whose results <see cref="ImageAccess"/> does not know yet. The runtime shows a new image before its pull has
/// returned, and keeps it if the kubelet then ends or cannot write to its disk. Such an image must not count as one that all pods may use.
/// Thread-safe.</summary>
public sealed class PendingPulls(IImageService images, ImageAccess access)
{
    /// <summary>The value is true if the pull has ended without a recorded result.</summary>
    private readonly ConcurrentDictionary<PendingPull, bool> _pulls = new(Load(access.PullFolder).ToDictionary(pull => pull, _ => true));

    public bool MayHaveAdded(Cri.Image image) =>
        _pulls.Any(p => p.Key.IdBefore != image.Id && image.RepoTags.Concat(image.RepoDigests).Contains(p.Key.Name.ToString()));

    public PendingPull Begin(ImageName name, string? idBefore)
    {
        var file = Path.Combine(access.PullFolder, Guid.NewGuid().ToString("N"));
        var pull = new PendingPull(name.Digest is null ? name : name with { Tag = null }, idBefore, file);
        _pulls[pull] = false;
        return pull;
    }

    /// <summary>Must be called before the runtime is given credentials.</summary>
    public void Save(PendingPull pull)
    {
        KubeletPaths.MakePrivate(access.PullFolder);
        using var file = File.Create(pull.File);
        file.Write(Encoding.UTF8.GetBytes($"{pull.Name}\n{pull.IdBefore}\n"));
        file.Flush(flushToDisk: true);
    }

    /// <summary>The pull has ended. Unless it has been removed, its result is unknown.</summary>
    public void End(PendingPull pull)
    {
        if (File.Exists(pull.File)) _pulls[pull] = true;
        else Remove(pull);
    }

    /// <summary>The result of the pull has been recorded.</summary>
    public void Remove(PendingPull pull)
    {
        if (File.Exists(pull.File)) File.Delete(pull.File);
        _pulls.TryRemove(pull, out _);
    }

    /// <summary>Marks the images of interrupted pulls as private. Skips imported images, which have no digest.</summary>
    public async Task SettleAsync(CancellationToken cancellationToken)
    {
        foreach (var (pull, _) in _pulls.Where(p => p.Value))
        {
            try
            {
                if (await images.ImageStatusAsync(pull.Name.ToString(), cancellationToken) is { } image && image.Id != pull.IdBefore
                    && pull.Name.RepoDigestOf(image) is not null)
                    access.Restrict(pull.Name, image.Id);
                Remove(pull);
            }
            catch (RuntimeException e) when (e.IsTooLarge)
            {
                Remove(pull); // no pod can use such an image
            }
            catch (Exception e) when (e is RuntimeException or IOException)
            {
                // It stays pending.
            }
        }
    }

    private static IEnumerable<PendingPull> Load(string folder)
    {
        foreach (var file in Directory.Exists(folder) ? Directory.GetFiles(folder) : [])
        {
            if (File.ReadAllLines(file) is [var text, var id] && ImageName.Parse(text) is { } name) yield return new(name, id, file);
            else File.Delete(file);
        }
    }
}
