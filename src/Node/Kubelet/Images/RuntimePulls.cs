using System.Collections.Concurrent;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Images;

/// <summary>Lets the runtime pull, through the CRI. The runtime shows a new image before its pull has returned, and keeps it if the kubelet
/// then exits or cannot write to its disk. Such an image must not count as one that all pods may use, so each pull with credentials is
/// saved until its result has been recorded. Thread-safe.</summary>
public sealed class RuntimePulls(IImageService images, ImageAccess access) : IImagePulls
{
    /// <param name="Name">The image name as the runtime lists it.</param>
    /// <param name="IdBefore">The image that had this name before the pull, if any.</param>
    private sealed record PendingPull(ImageName Name, string? IdBefore, string File);

    private enum State { Running, Interrupted }

    private readonly ConcurrentDictionary<PendingPull, State> _pulls =
        new(Load(access.PullFolder).ToDictionary(pull => pull, _ => State.Interrupted));

    public async Task<bool> IsRecordedAsync(Cri.Image image, CancellationToken cancellationToken)
    {
        await SettleAsync(cancellationToken);
        return !_pulls.Keys.Any(p => p.IdBefore != image.Id && image.RepoTags.Concat(image.RepoDigests).Contains(p.Name.ToString()));
    }

    public async Task<Cri.Image> PullAsync(PullAttempt pull, CancellationToken cancellationToken)
    {
        await SettleAsync(cancellationToken);
        var pending = pull.Proof is null ? null : await BeginAsync(pull.Name, cancellationToken);
        try
        {
            var reference = await images.PullImageAsync(pull.Name.ToString(), pull.Credentials, pull.Sandbox, cancellationToken);
            var image = await images.ImageStatusAsync(reference, cancellationToken)
                ?? await images.ImageStatusAsync(pull.Name.ToString(), cancellationToken) ?? new Cri.Image { Id = reference };
            access.Pulled(pull.Pod, pull.Name, image.Id, pull.Proof);
            if (pending is not null) Remove(pending);
            return image;
        }
        catch when (pending is not null)
        {
            _pulls[pending] = State.Interrupted;
            throw;
        }
    }

    private async Task<PendingPull> BeginAsync(ImageName name, CancellationToken cancellationToken)
    {
        var before = await images.ImageStatusAsync(name.ToString(), cancellationToken);
        var file = Path.Combine(access.PullFolder, Guid.NewGuid().ToString("N"));
        var pull = new PendingPull(name.Digest is null ? name : name with { Tag = null }, before?.Id, file);
        KubeletPaths.MakePrivate(access.PullFolder);
        ImageAccess.WriteDurably(file, [pull.Name.ToString(), pull.IdBefore ?? ""]);
        _pulls[pull] = State.Running;
        return pull;
    }

    private void Remove(PendingPull pull)
    {
        File.Delete(pull.File);
        _pulls.TryRemove(pull, out _);
    }

    /// <summary>Marks the images of interrupted pulls as private. Skips imported images, which have no digest.</summary>
    private async Task SettleAsync(CancellationToken cancellationToken)
    {
        foreach (var (pull, _) in _pulls.Where(p => p.Value == State.Interrupted))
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
