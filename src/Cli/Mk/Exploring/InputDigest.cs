using System.Security.Cryptography;
using System.Text;
using MiniKube.Testing.Local;

namespace MiniKube.Cli.Mk.Exploring;

/// <summary>Tells whether a search has the same input as an earlier one.</summary>
internal static class InputDigest
{
    /// <summary>These choose which faults are tried, or where, but do not change the verdict of a run.</summary>
    private static readonly string[] Neutral =
        ["--only", "--skip", "--shard", "--resume", "--parallelism", "--output-dir", "--accept", "--fail-on"];

    /// <summary>Covers the command line, the manifests, the programs, and the files that a word of the command line names.</summary>
    public static string Of(ExploreInput input)
    {
        var options = input.Repeat.Options.Where(option => !Neutral.Contains(option.Name)).ToList();
        List<string> words = [.. options.Select(option => option.Value ?? ""), .. input.Repeat.Program];
        string[] texts =
        [
            .. options.Select(option => option.Name), .. words, .. input.Manifests.Select(item => item.Text),
            .. input.Steps.Select(step => step.Description),
        ];
        var files = words.Concat(words.SelectMany(word => word.Split([' ', '\t', '\n', '=', '"', '\'', ';'])))
            .Concat(new[] { input.Program, input.From?.Program }.OfType<Testing.LocalProgram>().Select(ProgramFile.Find));
        using var digest = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var text in texts) digest.AppendData(Encoding.UTF8.GetBytes(text + '\0'));
        foreach (var file in files.SelectMany(WithAssemblies).Distinct(StringComparer.Ordinal)) digest.AppendData(HashOf(file));
        return Convert.ToHexStringLower(digest.GetHashAndReset());
    }

    /// <summary>The executable of a .NET program stays the same when its code changes.</summary>
    private static IEnumerable<string> WithAssemblies(string file) =>
        File.Exists(file) && File.Exists(file.EndsWith(".dll", StringComparison.Ordinal) ? file : $"{file}.dll")
            ? Directory.GetFiles(Path.GetDirectoryName(Path.GetFullPath(file))!, "*.dll").Order(StringComparer.Ordinal).Prepend(file)
            : [file];

    /// <returns>Nothing for a word that is not a readable file. A pipe or a device has no length, and is not opened.</returns>
    private static byte[] HashOf(string word)
    {
        try
        {
            if (!File.Exists(word) || (File.ResolveLinkTarget(word, returnFinalTarget: true) ?? new FileInfo(word))
                is not FileInfo { Exists: true, Length: > 0 }) return [];
            using var file = File.OpenRead(word);
            return SHA256.HashData(file);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
