using System.CommandLine;
using MiniKube.Cli.Mk;
using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Kinds;
using MiniKube.Cli.Mk.Parsing;

namespace MiniKube.Mk.Tests.Parsing;

public sealed class ParseErrorTests
{
    private readonly RootCommand _root = CommandTree.Build(TimeProvider.System, MkKinds.Table);

    [Theory]
    [InlineData("up --nodes abc", "\"abc\" for \"--nodes\" flag: must be a whole number", "'mk up -h' for help and examples")]
    [InlineData("up --nodes=", "\"\" for \"--nodes\" flag: must be a whole number", "'mk up -h' for help and examples")]
    [InlineData("up --nodes 99999999999", "\"99999999999\" for \"--nodes\" flag: value out of range", "'mk up -h' for help and examples")]
    [InlineData("chaos --minutes x", "\"x\" for \"--minutes\" flag: must be a number", "'mk chaos -h' for help and examples")]
    [InlineData("logs web --tail x -- -h", "\"x\" for \"--tail\" flag: must be a whole number", "'mk logs --help' for usage.")]
    [InlineData("ended store-1 x 0", "\"x\" for PID: must be a whole number", "'mk ended -h' for help and examples")]
    public void A_bad_value_is_named(string line, string message, string help) =>
        Assert.Equal($"error: invalid argument {message}\nSee {help}",
            Assert.Throws<CommandLineException>(() => CommandRunner.Parse(_root, line.Split(' '))).Message);

    [Theory]
    [InlineData("abc")]
    [InlineData("99999999999999999999")]
    public void No_error_shows_the_name_of_a_type(string value)
    {
        var lines = _root.Descendants().SelectMany(command => LinesWith(value, command)).ToList();
        Assert.Contains(($"up --nodes={value}", typeof(int?)), lines);
        Assert.All(lines, line =>
        {
            var parsed = _root.Parse(line.Text);
            // What does not fit a switch is taken for an argument.
            if (line.Type != typeof(bool) && line.Type != typeof(bool?)) Assert.NotEmpty(parsed.Errors);
            Assert.All(parsed.Errors,
                error => Assert.DoesNotMatch(@"System\.|MiniKube\.|Nullable|Int\d\d|expected type", ParseErrors.Describe(parsed, error)));
        });
    }

    private static IEnumerable<(string Text, Type Type)> LinesWith(string value, Command command) =>
        command.Options.Select(option => (Words: $"{option.Name}={value}", option.ValueType))
            .Concat(command.Arguments.Select((a, i) => (Words: string.Concat(Enumerable.Repeat("1 ", i)) + value, a.ValueType)))
            .Where(given => given.ValueType != typeof(string) && given.ValueType != typeof(string[]))
            .Select(given => ($"{command.FullName()} {given.Words}", given.ValueType));
}
