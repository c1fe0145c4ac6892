namespace MiniKube.Cli.Mk.Parsing;

/// <summary>Reads standard input. Unlike the stream of <see cref="Console"/>, it also waits for a slow writer if an earlier program has
/// left the pipe non-blocking.</summary>
internal static class StandardInput
{
    public static Stream Open() => new FileStream(Console.OpenStandardInputHandle(), FileAccess.Read, bufferSize: 0);

    /// <summary>Makes <see cref="Console.In"/> wait in the same way. A terminal keeps its reader, which echoes and edits lines.</summary>
    public static void Install()
    {
        if (Console.IsInputRedirected)
            Console.SetIn(new StreamReader(Open()));
    }
}
