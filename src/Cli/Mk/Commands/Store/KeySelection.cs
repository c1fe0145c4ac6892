using System.CommandLine;
using Google.Protobuf;
using MiniKube.Cli.Mk.Parsing;

namespace MiniKube.Cli.Mk.Commands.Store;

/// <summary>The keys that a command applies to: one key, a range, all with a prefix, or all from a key on.</summary>
internal sealed class KeySelection
{
    private static readonly ByteString All = ByteString.CopyFrom(0);

    private readonly Argument<string> _key = new("KEY");
    private readonly Argument<string?> _end = new("END") { Description = "end of the range [KEY, END)", Arity = ArgumentArity.ZeroOrOne };
    private readonly Option<bool> _prefix = new("--prefix")
    {
        Description = "all keys with the prefix KEY; an empty KEY selects all keys, but `mk store delete` refuses it",
    };
    private readonly Option<bool> _from = new("--from-key") { Description = "all keys greater than or equal to KEY" };

    public KeySelection(Command command)
    {
        command.Arguments.Add(_key);
        command.Arguments.Add(_end);
        command.Options.Add(_prefix);
        command.Options.Add(_from);
        command.AllowsOneOf(_end, _prefix, _from);
    }

    public (ByteString Key, ByteString End) Of(ParseResult arguments)
    {
        var key = ByteString.CopyFromUtf8(arguments.GetValue(_key)!);
        if (arguments.GetValue(_prefix)) return key.IsEmpty ? (All, All) : (key, AfterPrefix(key));
        if (arguments.GetValue(_from)) return (key.IsEmpty ? All : key, All);
        return (key, ByteString.CopyFromUtf8(arguments.GetValue(_end) ?? ""));
    }

    /// <summary>The first key after all keys with a prefix.</summary>
    private static ByteString AfterPrefix(ByteString prefix)
    {
        var end = prefix.ToByteArray();
        for (var i = end.Length - 1; i >= 0; i--)
        {
            if (end[i] == 0xff) continue;
            end[i]++;
            return ByteString.CopyFrom(end, 0, i + 1);
        }

        return All;
    }
}
