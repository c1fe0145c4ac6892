using System.Text;
using System.Text.Json;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Api.Tests.Schema;

public sealed class YamlTextTests
{
    [Theory]
    [InlineData("x\n\ty", "a: \"x\\n\\ty\"\n")]
    [InlineData("x\n\e[2J", "a: \"x\\n\\e[2J\"\n")]
    [InlineData("x\n\u009b2J", "a: \"x\\n\\x9B2J\"\n")]
    public void Control_characters_are_escaped(string text, string yaml) =>
        Assert.Equal(yaml, YamlText.From(JsonSerializer.SerializeToUtf8Bytes(new Dictionary<string, string> { ["a"] = text })));

    [Fact]
    public void Every_text_reads_back_as_it_was()
    {
        const string Letters = "a \t\n'\"#:-\\\u00A0\u2028\uFEFF";
        List<string> texts = [""];
        for (var i = 0; texts[i].Length < 3; i++) texts.AddRange(Letters.Select(letter => texts[i] + letter));
        texts.AddRange([.. texts.Where(text => text.Length == 3).Select(text => string.Concat(Enumerable.Repeat(text, 12)))]);

        Assert.All(texts, text =>
        {
            var yaml = YamlText.From(JsonSerializer.SerializeToUtf8Bytes(new Dictionary<string, string> { [text] = text }), width: 20);
            var read = JsonSerializer.Deserialize<Dictionary<string, string>>(YamlDocuments.ToJson(Encoding.UTF8.GetBytes(yaml)))!;
            Assert.Equal(KeyValuePair.Create(text, text), Assert.Single(read));
        });
    }
}
