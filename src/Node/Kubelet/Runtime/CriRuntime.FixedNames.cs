using System.Text.RegularExpressions;
using Names = Containerd.Images.V1;

namespace MiniKube.Node.Kubelet.Runtime;

// containerd takes the files of a container from the first name of its image, even if it is given an ID. Any user can add a name to an
// image, by pulling a copy of it, and then move that name to other files with a second pull. So each image gets a fixed name before it is
// used. That name has both a tag and a digest: such names come first, and no pull creates or moves them.
public sealed partial class CriRuntime
{
    public const string FixedNameRegistry = "mk.invalid";
    private const string NoRepository = FixedNameRegistry + "/image@";
    private static readonly TimeSpan NamePollInterval = TimeSpan.FromMilliseconds(20);
    private readonly Names.Images.ImagesClient _names = new(channel);

    private async Task EnsureFixedNameAsync(string reference, CancellationToken cancellationToken)
    {
        if (await ImageStatusAsync(reference, cancellationToken) is not { } image || image.RepoDigests.Any(IsFixedName)) return;
        try
        {
            await AddFixedNameAsync(image, cancellationToken);
        }
        catch (RuntimeException e) when (e.Code is "AlreadyExists" or "Unimplemented")
        {
            if (e.Code == "Unimplemented") return; // the runtime is not containerd
        }
        if (await WaitForImageAsync(image.Id, listed => listed.RepoDigests.Any(IsFixedName), cancellationToken) is null)
            throw new RuntimeException("DeadlineExceeded", $"the runtime does not list the fixed name of image {image.Id}");
    }

    private async Task AddFixedNameAsync(Cri.Image image, CancellationToken cancellationToken)
    {
        var options = NameOptions(cancellationToken);
        Names.Image record;
        try
        {
            record = (await Call(_names.GetAsync(new() { Name = image.Id }, options), cancellationToken)).Image;
        }
        catch (RuntimeException e) when (e.IsNotFound && image.RepoDigests.Concat(image.RepoTags).FirstOrDefault() is { } name)
        {
            // The pull was cancelled before it recorded the ID. If this name has moved, the image does not get the fixed one.
            record = (await Call(_names.GetAsync(new() { Name = name }, options), cancellationToken)).Image;
        }
        // The runtime puts this name into errors, so it must not contain the repository or digest that another tenant has pulled.
        record.Name = (NoRepository + image.Id).Replace("@", $":fixed-{image.Id.Split(':')[^1]}@", StringComparison.Ordinal);
        await Call(_names.CreateAsync(new() { Image = record }, options), cancellationToken);
    }

    /// <summary>Whether the kubelet has added this name to an image.</summary>
    public static bool IsFixedName(string name) => FixedTag().IsMatch(name);

    /// <summary>Returns the digest or ID from which a fixed name was derived.</summary>
    private static string OriginalName(string name) => FixedTag().Replace(name, "@").Replace(NoRepository, "", StringComparison.Ordinal);

    [GeneratedRegex(":fixed-[0-9a-f]+@")]
    private static partial Regex FixedTag();
}
