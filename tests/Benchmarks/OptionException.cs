namespace MiniKube.Benchmarks;

/// <summary>An option names a program or a path that cannot be used. It is thrown before anything is measured.</summary>
/// <param name="flag">Without the dashes.</param>
internal sealed class OptionException(string flag, string problem, Exception? cause = null) : Exception($"--{flag}: {problem}", cause);
