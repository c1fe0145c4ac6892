namespace MiniKube.Cli.Mk;

/// <summary>A command cannot be carried out. The message is printed after <c>error: </c>, without a stack trace.</summary>
public sealed class CommandException(string message) : Exception(message);

/// <summary>The command line is wrong; the message is complete, in kubectl's words.</summary>
public sealed class CommandLineException(string message) : Exception(message);
