namespace MiniKube.Fakes;

/// <summary>For test projects that are also commands, such as <c>mk simulate</c>.</summary>
public static class TestRunner
{
    /// <summary>Whether <c>dotnet test</c> or an IDE has started the program, to list or run its tests.</summary>
    public static bool HasStarted(string[] args) => args is ["@@", _] || args.Contains("-automated") || args.Contains("-assemblyInfo");
}
