using System.Text.Json;
using MiniKube.Machinery.Api.Schema.Yaml;

namespace MiniKube.Api.Tests.Schema;

public sealed class YamlTextTests
{
    [Theory]
    [InlineData("x\n\ty", "a: |-\n  x\n  \ty\n")]
    [InlineData("x\n\e[2J", "a: \"x\\n\\e[2J\"\n")]
    [InlineData("x\n\u009b2J", "a: \"x\\n\\x9B2J\"\n")]
    public void Control_characters_are_escaped(string text, string yaml) =>
        Assert.Equal(yaml, YamlText.From(JsonSerializer.SerializeToUtf8Bytes(new Dictionary<string, string> { ["a"] = text })));
}
