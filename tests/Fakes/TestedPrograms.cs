namespace MiniKube.Fakes;

/// <summary>Where the tests of all projects find our executables. <c>MK_BUNDLE</c> names a folder to test in place of the build's own.
/// </summary>
public static class TestedPrograms
{
    /// <summary>The folder of <c>MK_BUNDLE</c>, if that is set.</summary>
    public static string? Chosen { get; } = Environment.GetEnvironmentVariable("MK_BUNDLE") is { Length: > 0 } folder
        ? Path.TrimEndingDirectorySeparator(Path.GetFullPath(folder))
        : null;

    /// <summary>The ordinary form of all programs, whatever has been chosen.</summary>
    public static string OrdinaryBundle { get; } = Path.GetFullPath("../../../bundle", AppContext.BaseDirectory);

    /// <summary>Has all programs.</summary>
    public static string Bundle => Chosen ?? OrdinaryBundle;

    /// <summary>Has the programs that the test project references, so no bundle needs to be built.</summary>
    public static string Folder => Chosen ?? Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory);

    public static bool AreNative => Chosen is not null && !File.Exists(PathOf("mk.dll"));

    /// <summary>The names of all programs.</summary>
    public static IEnumerable<string> Names => Directory.GetFiles(OrdinaryBundle, "*.runtimeconfig.json")
        .Select(file => Path.GetFileName(file).Split('.')[0]).Order(StringComparer.Ordinal);

    public static string PathOf(string program) => Path.Combine(Folder, program);
}
