using System.Globalization;

namespace MiniKube.Twins.Tests.Common;

/// <summary>A flag or a file that a command cannot use. The message is one line for the user.</summary>
internal sealed class InputException(string message) : Exception(message);

/// <summary>Checks the inputs of the <c>compare</c> commands, so that a mistake shows before a long recording and not after it.</summary>
internal static class CommandInputs
{
    private const int MaxSeeds = 10_000;

    /// <summary>Runs a command. If an input is wrong, it prints the reason and returns 2.</summary>
    public static async Task<int> RunAsync(Func<Task<int>> command)
    {
        try
        {
            return await command();
        }
        catch (InputException e)
        {
            await Console.Error.WriteLineAsync($"error: {e.Message}");
            return 2;
        }
    }

    /// <param name="range">A seed, or a range such as <c>1-40</c>.</param>
    public static int[] Seeds(string range)
    {
        int[] ends = [.. range.Split('-', 2).Select(end => int.TryParse(end, CultureInfo.InvariantCulture, out var seed) ? seed : 0)];
        if (ends[0] < 1 || ends[^1] < ends[0])
            throw new InputException($"--seeds: \"{range}\" is not a positive seed or an ascending range, such as 1-40");
        var count = ends[^1] - ends[0] + 1;
        if (count > MaxSeeds) throw new InputException($"--seeds: \"{range}\" has more than {MaxSeeds} seeds");
        return [.. Enumerable.Range(ends[0], count)];
    }

    public static void RequirePositive(string flag, int value)
    {
        if (value < 1) throw new InputException($"{flag} must be at least 1");
    }

    public static void RequirePeer(string path)
    {
        if (!File.Exists(path)) throw new InputException($"--peer: there is no file {path}");
    }

    /// <summary>Requires the folder in which a file or another folder is to be created.</summary>
    public static void RequireParent(string path)
    {
        var parent = Path.GetDirectoryName(Path.TrimEndingDirectorySeparator(path));
        if (parent is not null && !Directory.Exists(parent)) throw new InputException($"there is no folder {parent}");
    }

    /// <param name="path">Absolute, or relative to <see cref="TwinFiles.Folder"/>.</param>
    public static void RequireOutputFile(string path)
    {
        path = Path.Combine(TwinFiles.Folder, path);
        if (Directory.Exists(path)) throw new InputException($"{path} is a folder, not a file");
        RequireParent(path);
    }
}
