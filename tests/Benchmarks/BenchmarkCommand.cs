using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Benchmarks;

/// <summary>A record whose properties have a <see cref="FlagAttribute"/>.</summary>
internal interface IBenchmarkOptions
{
    /// <summary>The first error in the options, with the name of its flag, or null.</summary>
    string? Validate();
}

/// <summary>Reads the options of a benchmark as the components read their flags. An unknown or malformed one is refused by name.</summary>
internal static class BenchmarkCommand
{
    private const int UsageError = 2;

    /// <param name="name">The word after <c>mk bench</c>.</param>
    public static FlagResult<T> Read<T>(string name, string[] args)
        where T : class, IBenchmarkOptions
    {
        var result = FlagBinder.Bind<T>($"mk bench {name}", args, $"MK_BENCH_{name.ToUpperInvariant().Replace(' ', '_')}");
        if (result.Options?.Validate() is { } problem) return new(null, UsageError, $"Error: {problem}");
        return result.ExitCode == 0 ? result : result with { ExitCode = UsageError };
    }

    /// <returns>The exit code of the benchmark, or 2 if the options are refused.</returns>
    public static Task<int> RunAsync<T>(string name, string[] args, Func<T, Task<int>> run)
        where T : class, IBenchmarkOptions
    {
        var result = Read<T>(name, args);
        return result.Options is { } options ? RunAsync(() => run(options)) : Task.FromResult(result.Report());
    }

    /// <summary>Runs a benchmark that reads its own options.</summary>
    public static async Task<int> RunAsync(Func<Task<int>> run)
    {
        try
        {
            return await run();
        }
        catch (Exception e) when (e is OptionException or ClusterException)
        {
            await Console.Error.WriteLineAsync($"Error: {e.Message}");
            return e is OptionException ? UsageError : 1;
        }
    }

    /// <summary>The error for a flag whose values must be among some words, or null.</summary>
    public static string? Choose(string flag, IEnumerable<string> given, params string[] known) =>
        given.FirstOrDefault(word => !known.Contains(word)) is { } unknown
            ? $"--{flag}: \"{unknown}\" must be one of {string.Join(", ", known)}"
            : null;
}
