using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Images;

/// <summary>Remembers which images were pulled with credentials. A pod that does not have them must pull such an image, too, even if it is
/// on the node, so that the registry decides. Images that everybody can pull, or that were there before, are for all pods.
/// Thread-safe.</summary>
/// <param name="folder">There is a file for each image that is not for all. Its lines name the image, credentials and pods.</param>
public sealed class ImageAccess(string folder)
{
    private const int MaxLines = 1000;
    private const string ImagePrefix = "image ";

    /// <summary>Tells an image that was pulled without credentials from a preloaded one. Written only if the policy needs that.</summary>
    private const string Everybody = "everybody";

    private static readonly TimeSpan MinimumAge = TimeSpan.FromHours(1);
    private readonly Lock _gate = new();

    public ImageVerification Verification { get; init; } = ImageVerification.Default;

    /// <summary>Where <see cref="RuntimePulls"/> saves the pulls in progress.</summary>
    public string PullFolder => Path.Combine(folder, "pulls");

    /// <param name="credentials">What the pod has for this image. Only read if it matters, because it may run a credential provider.
    /// </param>
    public async Task<bool> AllowsAsync(Pod pod, ImageName name, string id, Func<Task<IReadOnlyList<Cri.AuthConfig>>> credentials)
    {
        if (Read(name, id) is not { } known) return !Verification.IncludesPreloaded;
        if (known.Contains(Everybody) || known.Contains(LineOf(pod))) return true;
        if ((await credentials()).Select(c => LineOf(c)).FirstOrDefault(c => known.Contains(c)) is not { } line) return false;
        Add(name, id, line, LineOf(pod)); // both are the newest again
        return true;
    }

    /// <summary>The pod has pulled the image.</summary>
    /// <param name="credentials">Null if none were needed.</param>
    public void Pulled(Pod pod, ImageName name, string id, Cri.AuthConfig? credentials)
    {
        if (credentials is not null) Add(name, id, LineOf(credentials), LineOf(pod));
        else if (Verification.IncludesPreloaded) Add(name, id, Everybody);
        else if (Read(name, id) is not null) File.Delete(FileOf(name, id));
    }

    /// <summary>The image may have been pulled with credentials, but it is not known with which.</summary>
    public void Restrict(ImageName name, string id) => Add(name, id);

    /// <summary>Forgets a pod that no longer exists.</summary>
    public void Forget(string podUid)
    {
        try
        {
            lock (_gate)
            {
                foreach (var file in Directory.Exists(folder) ? Directory.GetFiles(folder) : [])
                {
                    var lines = File.ReadAllLines(file);
                    if (lines.Contains(LineOf(podUid))) Write(file, lines.Except([LineOf(podUid)]));
                }
            }
        }
        catch (IOException)
        {
            // Then the line stays until there are too many.
        }
    }

    /// <summary>Deletes the files of images that have been removed. Recent files stay: their images may be newer than the list, and would
    /// become public.</summary>
    /// <param name="ids">All images on the node.</param>
    public void ForgetImagesExcept(IEnumerable<string> ids, DateTimeOffset now)
    {
        var present = ids.Select(id => ImagePrefix + id).ToHashSet(StringComparer.Ordinal);
        lock (_gate)
        {
            foreach (var file in Directory.Exists(folder) ? Directory.GetFiles(folder) : [])
            {
                if (now.UtcDateTime - File.GetLastWriteTimeUtc(file) < MinimumAge) continue;
                var image = File.ReadLines(file).FirstOrDefault(line => line.StartsWith(ImagePrefix, StringComparison.Ordinal));
                if (image is not null && !present.Contains(image)) File.Delete(file);
            }
        }
    }

    /// <summary>Writes a file durably, because losing it in a power failure would make a private image public.</summary>
    public static void WriteDurably(string path, IEnumerable<string> lines)
    {
        using var file = File.Create(path);
        file.Write(Encoding.UTF8.GetBytes(string.Concat(lines.Select(line => line + "\n"))));
        DurableFiles.Flush(file);
        DurableFiles.SyncFolder(Path.GetDirectoryName(path)!);
    }

    private static string LineOf(Pod pod) => LineOf(pod.Uid);

    private static string LineOf(string podUid) => "pod " + podUid;

    private static string LineOf(Cri.AuthConfig credentials) => "credentials " + Hash(credentials.ToByteArray());

    private static string Hash(byte[] data) => Convert.ToHexStringLower(SHA256.HashData(data));

    private string FileOf(ImageName name, string id) =>
        Path.Combine(folder, Hash(Encoding.UTF8.GetBytes($"{name.Registry}/{name.Repository} {id}")));

    private string[]? Read(ImageName name, string id)
    {
        lock (_gate) return File.Exists(FileOf(name, id)) ? File.ReadAllLines(FileOf(name, id)) : null;
    }

    private void Add(ImageName name, string id, params string[] users)
    {
        string[] lines = [ImagePrefix + id, .. users];
        lock (_gate)
        {
            KubeletPaths.MakePrivate(folder);
            if (Read(name, id) is { } known) Write(FileOf(name, id), [.. known.Except(lines).TakeLast(MaxLines), .. lines]);
            else WriteDurably(FileOf(name, id), lines);
        }
    }

    private static void Write(string file, IEnumerable<string> lines)
    {
        WriteDurably(file + ".new", lines);
        File.Move(file + ".new", file, overwrite: true);
    }
}
