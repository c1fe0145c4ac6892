namespace MiniKube.Machinery.Formats.Yaml;

internal enum YamlTokenKind
{
    StreamEnd,
    Directive,
    DocumentStart,
    DocumentEnd,
    BlockSequence,
    BlockMapping,
    BlockEnd,
    FlowSequence,
    FlowSequenceEnd,
    FlowMapping,
    FlowMappingEnd,
    Dash,
    Comma,
    Key,
    Value,
    Alias,
    Anchor,
    Tag,
    Plain,

    /// <summary>A quoted scalar or a block scalar. Without a tag, it is a string.</summary>
    Text,
}

/// <param name="Line">Counted from 0.</param>
internal sealed record YamlToken(YamlTokenKind Kind, int Line, string Text = "")
{
    /// <summary>Set as long as a colon may follow that makes this token the start of a key.</summary>
    public PossibleKey? Key { get; set; }
}

/// <param name="IsRequired">The token is at the indentation of a block, where nothing but a key can be.</param>
internal readonly record struct PossibleKey(int Offset, int Column, bool IsRequired);
