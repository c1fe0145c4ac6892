using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Objects;

/// <summary>Reads what <see cref="TestCluster.ApplyAsync"/> is given: text, a file or a folder.</summary>
internal static class ManifestFiles
{
    public static async Task<ManifestRequest> ReadAsync(string source, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(source);
        if (IsText(source))
            return new([new("the given text", source)]);

        List<ManifestText> files = [];
        foreach (var path in Expand(Locate(source)))
            files.Add(new(path, await File.ReadAllTextAsync(path, cancellationToken).ConfigureAwait(false)));
        return new(files);
    }

    /// <summary>An object has two members at least, so a manifest in one line must begin with a brace.</summary>
    private static bool IsText(string source) => source.Contains('\n', StringComparison.Ordinal) || source.TrimStart().StartsWith('{');

    /// <summary>Tests run in their output folder, so a relative path is also looked for in the folders above that.</summary>
    private static string Locate(string path)
    {
        List<string> folders = [Environment.CurrentDirectory];
        for (var folder = new DirectoryInfo(AppContext.BaseDirectory); folder is not null; folder = folder.Parent)
            folders.Add(folder.FullName);
        return folders.Select(folder => Path.GetFullPath(path, folder)).FirstOrDefault(Path.Exists) ?? throw new FileNotFoundException(
            Path.IsPathRooted(path)
                ? $"The path \"{path}\" does not exist."
                : $"The path \"{path}\" does not exist in the current folder, nor in {AppContext.BaseDirectory} or a folder above it.", path);
    }

    private static List<string> Expand(string path)
    {
        if (!Directory.Exists(path)) return [path];
        List<string> files = [.. Directory.EnumerateFiles(path).Where(IsManifest).Order(StringComparer.Ordinal)];
        if (files.Count > 0) return files;
        var below = string.Join(", ", Directory.EnumerateDirectories(path).Select(Path.GetFileName).Order(StringComparer.Ordinal));
        throw new FileNotFoundException($"The folder {path} has no manifest (.yaml, .yml or .json). Kustomizations are not run"
            + (below.Length > 0 ? $", and subfolders are not read; name one of them: {below}." : "."), path);
    }

    private static bool IsManifest(string file) => Path.GetExtension(file).ToLowerInvariant() is ".yaml" or ".yml" or ".json"
        && Path.GetFileNameWithoutExtension(file) is not ("kustomization" or "kustomizeconfig");
}
