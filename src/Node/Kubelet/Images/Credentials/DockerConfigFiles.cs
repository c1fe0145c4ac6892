using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Images.Credentials;

/// <summary>The credentials that <c>docker login</c> has saved on the node. Only the first valid file counts. It is read for each pull.
/// </summary>
internal sealed class DockerConfigFiles(IReadOnlyList<string> files, ILogger log) : INodeKeyring
{
    private const string Current = "config.json", Legacy = ".dockercfg";

    /// <summary>The files in Kubernetes' order. Unlike Kubernetes, this leaves out the working directory, which is wherever <c>mk up</c>
    /// was typed.</summary>
    /// <param name="root">The kubelet's root folder.</param>
    public static string[] StandardFiles(string root, string? home = null)
    {
        home ??= Environment.GetFolderPath(Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify);
        string[] current = [root, StandardPaths.Kubelet, Path.Combine("/", home, ".docker"), "/.docker"];
        string[] legacy = [root, StandardPaths.Kubelet, Path.Combine("/", home), "/"];
        return [.. current.Select(folder => Path.Combine(folder, Current)).Union(legacy.Select(folder => Path.Combine(folder, Legacy)))];
    }

    public async Task<IReadOnlyList<NodeCredential>> FindAsync(Pod pod, ImageName image, CancellationToken cancellationToken)
    {
        foreach (var file in files.Where(File.Exists))
        {
            try
            {
                var content = await File.ReadAllBytesAsync(file, cancellationToken);
                // Docker writes an empty entry for a login that it keeps in a credential helper.
                if (PullSecrets.Read(image, content, Path.GetFileName(file) != Legacy) is { } entries)
                    return PullSecrets.Choose(image, entries.Where(e => e.Auth.CalculateSize() > 0)
                        .Select(e => (e.Key, new NodeCredential(e.Auth))));
                log.CredentialFileIgnored(file, "it is not a valid configuration of Docker");
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                log.CredentialFileIgnored(file, e.Message);
            }
        }
        return [];
    }
}
