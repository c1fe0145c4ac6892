using System.IO.Compression;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Hosting;

namespace MiniKube.Cli.Mk.Images;

/// <summary>An uncompressed image archive that is ready to be imported.</summary>
/// <param name="Names">The names in the archive.</param>
/// <param name="Alias">A further name for its only image, or null.</param>
internal sealed record PreparedArchive(string File, IReadOnlyList<string> Names, string? Alias)
{
    /// <summary>The names under which pods find the images.</summary>
    public IReadOnlyList<string> FullNames => [.. Names.Append(Alias).OfType<string>().Select(ArchiveContents.FullName).Distinct()];
}

/// <summary>Turns the arguments of <c>mk image load</c> into archives, in a temporary folder that is deleted on disposal.</summary>
internal sealed partial class ImageSources(Func<Stream> openInput) : IDisposable
{
    public const string StandardInput = "-";

    /// <summary>Images are large, and <c>/tmp</c> is often in memory.</summary>
    private readonly DirectoryInfo _folder = Environment.GetEnvironmentVariable("TMPDIR") is null && Directory.Exists("/var/tmp")
        ? Directory.CreateDirectory($"/var/tmp/mk-image-{Guid.NewGuid():N}",
            UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute)
        : Directory.CreateTempSubdirectory("mk-image-");

    /// <summary>The programs that are asked for an image, in this order.</summary>
    public IReadOnlyList<string> Engines { get; init; } = ["docker", "podman"];

    /// <param name="source">A file, <see cref="StandardInput"/>, or the name of an image.</param>
    /// <param name="alias">A further name for the image, or null.</param>
    /// <exception cref="CommandException">There is no such file or image, or it cannot be loaded.</exception>
    public async Task<PreparedArchive> PrepareAsync(string source, string? alias, CancellationToken cancellationToken)
    {
        if (alias is not null && !ImageName().IsMatch(alias)) throw new CommandException($"\"{alias}\" is not a valid image name");
        var shown = source == StandardInput ? "standard input" : $"\"{source}\"";
        try
        {
            var file = await UnpackAsync(await FetchAsync(source, cancellationToken), cancellationToken);
            var contents = ArchiveContents.Read(file);
            // Podman puts the images that it builds into the registry "localhost", where a pod would not look for them.
            if (contents.Names.Contains("localhost/" + ArchiveContents.WithTag(source))) alias ??= source;
            return contents switch
            {
                { Count: 0 } => throw new CommandException($"{shown} contains no images"),
                { Count: > 1 } when alias is not null =>
                    throw new CommandException($"{shown} has {contents.Count} images, but --name is for one"),
                { Names: [] } when alias is null =>
                    throw new CommandException($"the image in {shown} has no name; give it one with --name"),
                _ => new PreparedArchive(file, contents.Names, alias is null ? null : ArchiveContents.FullName(alias)),
            };
        }
        catch (Exception e) when (e is InvalidDataException or EndOfStreamException)
        {
            throw new CommandException($"{shown} is not an image archive of `docker save` or in the OCI format: {e.Message}");
        }
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private string NewFile() => Path.Combine(_folder.FullName, Path.GetRandomFileName());

    /// <returns>A file that can be read several times.</returns>
    private async Task<string> FetchAsync(string source, CancellationToken cancellationToken)
    {
        if (source == StandardInput) return await CopyAsync(openInput(), cancellationToken);
        if (File.Exists(source))
        {
            await using var stream = File.OpenRead(source);
            var isShared = stream.CanSeek && !source.StartsWith("/dev/", StringComparison.Ordinal);
            return isShared ? Path.GetFullPath(source) : await CopyAsync(stream, cancellationToken);
        }

        if (ImageName().IsMatch(source) && !ArchiveName().IsMatch(source)) return await SaveAsync(source, cancellationToken);
        throw new CommandException(Directory.Exists(source)
            ? $"\"{source}\" is a folder; load an OCI layout with `tar -C FOLDER -c . | {Installation.RootCommand} image load -`"
            : $"\"{source}\" is neither an existing file nor the name of an image");
    }

    private async Task<string> SaveAsync(string image, CancellationToken cancellationToken)
    {
        List<string> reasons = [];
        // Without a tag, Docker would save all tags of the repository.
        var name = ImageId().IsMatch(image) ? image : ArchiveContents.WithTag(image);
        foreach (var engine in Engines)
        {
            try
            {
                var file = NewFile();
                var result = await Tool.RunAsync(engine, ["save", "--output", file, name], cancellationToken: cancellationToken);
                if (result.ExitCode == 0) return file;
                reasons.Add($"{Path.GetFileName(engine)}: {result.Error.Trim()}");
            }
            catch (ClusterException)
            {
                reasons.Add($"{Path.GetFileName(engine)}: not installed");
            }
        }

        throw new CommandException($"""
            there is no file or local image "{image}"
              {string.Join("\n  ", reasons)}
            If the image belongs to another user, or is outside this container, pass it on standard input:
              docker save {name} | {Installation.RootCommand} image load -
              docker save {name} | docker compose exec -T console mk image load -
            """);
    }

    /// <summary>Recognizes the compressions that <c>docker load</c> accepts by their first bytes.</summary>
    private async Task<string> UnpackAsync(string file, CancellationToken cancellationToken)
    {
        await using var stream = File.OpenRead(file);
        var start = new byte[4];
        if (await stream.ReadAtLeastAsync(start, start.Length, throwOnEndOfStream: false, cancellationToken) == 0)
            throw new InvalidDataException("it is empty");
        stream.Position = 0;
        return start switch
        {
            [0x1F, 0x8B, ..] => await CopyAsync(new GZipStream(stream, CompressionMode.Decompress), cancellationToken),
            [0x28, 0xB5, 0x2F, 0xFD] => await CopyAsync(new ZstandardStream(stream, CompressionMode.Decompress), cancellationToken),
            [0xFD, (byte)'7', (byte)'z', (byte)'X'] => await UnpackAsync("xz", file, cancellationToken),
            [(byte)'B', (byte)'Z', (byte)'h', _] => await UnpackAsync("bzip2", file, cancellationToken),
            _ => file,
        };
    }

    private async Task<string> UnpackAsync(string program, string file, CancellationToken cancellationToken)
    {
        var script = typeof(ImageSources).Assembly.ReadText("unpack.sh");
        var unpacked = NewFile();
        var result = await Tool.RunAsync("sh", ["-c", script, program, file, unpacked], cancellationToken: cancellationToken);
        return result.ExitCode == 0 ? unpacked : throw new InvalidDataException($"{program} cannot unpack it: {result.Error.Trim()}");
    }

    private async Task<string> CopyAsync(Stream source, CancellationToken cancellationToken)
    {
        var file = NewFile();
        await using (source)
        await using (var copy = File.Create(file))
            await source.CopyToAsync(copy, cancellationToken);
        return file;
    }

    [GeneratedRegex(@"^([a-zA-Z0-9][a-zA-Z0-9.-]*(:\d+)?/)?[a-z0-9][a-z0-9._-]*(/[a-z0-9][a-z0-9._-]*)*(:\w[\w.-]*)?(@\w+:[a-f0-9]+)?\z")]
    private static partial Regex ImageName();

    [GeneratedRegex(@"^[^:]*\.(tar|tgz|gz|zst|xz|bz2)\z")]
    private static partial Regex ArchiveName();

    [GeneratedRegex(@"^[a-f0-9]{12,64}\z")]
    private static partial Regex ImageId();
}
