using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Decoding;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Api.Tests.Schema;

/// <summary>Unless a test says otherwise, the expected values and errors are those of kubectl.</summary>
public sealed class YamlDialectTests
{
    private const string Repeating = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n  level: info\n  level: debug\n";
    private static readonly SchemaNode ConfigMaps = SchemaRegistry.For<ConfigMap>();

    [Theory]
    [InlineData("{on: a, No: b, 0644: c, 0x10: d, 1.50: e, 1e6: f, 'yes': g, 2001-01-01: h, .inf: i}",
        """{".inf":"i","1.5":"e","16":"d","1e+06":"f","2001-01-01":"h","420":"c","false":"b","true":"a","yes":"g"}""")]
    [InlineData("a: &k key\n*k : 1\n? long\n: 2", """{"a":"key","key":1,"long":2}""")]
    [InlineData("a: 1\na: {b: 1}\na: {c: 2}", """{"a":{"c":2}}""")]
    [InlineData("a: own\n<<: {a: merged, b: merged}\nb: own", """{"a":"merged","b":"own"}""")]
    [InlineData("<<: [{a: 1}, {a: 2, b: 2}]\n<<: {b: 3}\n'<<': x", """{"\u003c\u003c":"x","a":1,"b":3}""")]
    [InlineData("[1.0, 1e3, 1_000.5, 08, 0o17, 0b11, +.5, 1e-7, 1e21, 1e999, 1:30, 0o, 1.2.3]",
        """[1,1000,1000.5,8,15,3,0.5,1e-7,1e+21,"1e999","1:30","0o","1.2.3"]""")]
    [InlineData("[~, Null, nULL, y, Off, oN, 2001-12-14t21:59:43.10-05:00]",
        """[null,null,"nULL",true,false,"oN","2001-12-14t21:59:43.10-05:00"]""")]
    [InlineData("[!!str 1, !!int '2', !!float 3, ! 4, !Ref 5, !!bool 'yes', !!null '', !<tag:yaml.org,2002:str> 6, !!map {}]",
        """["1",2,3,"4","5",true,null,"6",{}]""")]
    [InlineData("a:\n  b: \"\n    one &&\n    two\n  \"", """{"a":{"b":" one \u0026\u0026 two "}}""")]
    [InlineData("a:\n  b: 'it''s\nhere\n\n  too'\n  c: [1,\n2]", """{"a":{"b":"it's here\ntoo","c":[1,2]}}""")]
    [InlineData("a: \"x\\\n   y\\ \\x41\\u00e9\\U0001F600\\'\"", """{"a":"xy Aé😀'"}""")]
    [InlineData("a:\tone\n  two\n\n  three # comment\nb: x#y\nc: \"z\"#comment", """{"a":"one two\nthree","b":"x#y","c":"z"}""")]
    [InlineData("a: |\n  x\n   y\n\nb: |+\n  x\n\nc: |-\n  x\nd: |1\n  x\ne: |\nf: |\n  x",
        """{"a":"x\n y\n","b":"x\n\n","c":"x","d":" x\n","e":"","f":"x"}""")]
    [InlineData("a: >\n\n  x\n  y\n\n  z\n    more\n  end\n", """{"a":"\nx y\nz\n  more\nend\n"}""")]
    [InlineData("a:\r\n- b: |\r\n    x\r\n    y\r\n-\r\n- - 1\r\n", """{"a":[{"b":"x\ny\n"},null,[1]]}""")]
    [InlineData("{a:1, b, \"c\":2, d: [e: f, http://g:80/],}", """{"a:1":null,"b":null,"c":2,"d":[{"e":"f"},"http://g:80/"]}""")]
    [InlineData("\uFEFF%YAML 1.1\n%TAG !c! tag:yaml.org,2002:\n--- !c!str 1\n...\n]", "\"1\"")]
    [InlineData("# nothing\n", "null")]
    public void Values_are_those_of_Kubernetes(string yaml, string json) => Assert.Equal(json, Read(yaml));

    [Theory]
    [InlineData("a: 1\n  b: 2", "yaml: line 2: mapping values are not allowed in this context")]
    [InlineData("a: b: c", "yaml: mapping values are not allowed in this context")]
    [InlineData("a:\n\tb: 1", "yaml: line 2: found character that cannot start any token")]
    [InlineData("a: 1\nb\nc: 2", "yaml: line 3: could not find expected ':'")]
    [InlineData("a:\n    b: 1\n  c: 2", "yaml: line 2: did not find expected key")]
    [InlineData("a:\n  - 1\n  b: 2", "yaml: line 2: did not find expected '-' indicator")]
    [InlineData("a: 1\nb: [1, 2\n", "yaml: line 2: did not find expected ',' or ']'")]
    [InlineData("a: 1\nb: \"x\n", "yaml: line 3: found unexpected end of stream")]
    [InlineData("a: 1\nb: \"\\d\"", "yaml: line 2: found unknown escape character")]
    [InlineData("a: 1\nb: *.example.com", "yaml: line 2: did not find expected alphabetic or numeric character")]
    [InlineData("a: !!int x", "yaml: cannot decode !!str `x` as a !!int")]
    [InlineData("a: \u001b", "yaml: control characters are not allowed")]
    [InlineData("a: .inf", "json: unsupported value: +Inf")]
    public void Errors_are_those_of_Kubernetes(string yaml, string error) =>
        Assert.Equal($"error converting YAML to JSON: {error}", Assert.Throws<DecodeException>(() => Read(yaml)).Message);

    [Theory]
    [InlineData("\"\\/\\ud83d\\ude00\"", "\"/😀\"")]
    [InlineData("%YAML 1.2\n---\na: &x.y 1\n\nb: [*x.y]\n\t\n\t# comment\n", """{"a":1,"b":[1]}""")]
    [InlineData("{a: [::1, :80], b: /x?y, c: ?d}", """{"a":["::1",":80"],"b":"/x?y","c":"?d"}""")]
    public void Some_valid_YAML_that_Kubernetes_refuses_is_read(string yaml, string json) => Assert.Equal(json, Read(yaml));

    [Theory]
    [InlineData("<<")]
    [InlineData("1_0.5")]
    [InlineData("-.inf")]
    [InlineData("0O17")]
    [InlineData(" a\n\tb \n\n")]
    [InlineData("a\u2028b\u0085😀")]
    public void Written_text_reads_back(string text)
    {
        var json = SortedJson.Write(new JsonObject { [text] = text });
        Assert.Equal(json, Read(YamlText.From(Encoding.UTF8.GetBytes(json))));
    }

    [Fact]
    public void A_file_may_be_much_deeper_and_larger_than_any_real_one()
    {
        var deep = new string('[', 256) + new string(']', 256);
        Assert.Equal(deep, Read(deep));
        var count = JsonLimits.ObjectValues + 1;
        Assert.Equal(count, YamlDocuments.Parse(string.Concat(Enumerable.Repeat("- 1\n", count)))[0].AsArray().Count);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_repeated_key_in_a_body_is_a_warning_or_an_error(bool isApply)
    {
        const string Problem = "line 6: key \"level\" already set in map";
        List<string> warnings = [];
        JsonObject Decode(FieldValidation validation) => isApply
            ? BodyDecoder.DecodeApplied(Encoding.UTF8.GetBytes(Repeating), ConfigMaps, validation, warnings.Add)
            : BodyDecoder.Decode(Encoding.UTF8.GetBytes(Repeating), isYaml: true, ConfigMaps, validation, warnings.Add);

        Assert.Equal("debug", (string?)Decode(FieldValidation.Ignore)["data"]!["level"]);
        Assert.Equal("debug", (string?)Decode(FieldValidation.Warn)["data"]!["level"]);
        Assert.Equal([Problem], warnings);
        Assert.EndsWith($"yaml: unmarshal errors:\n  {Problem}",
            Assert.Throws<StatusException>(() => Decode(FieldValidation.Strict)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_body_may_be_UTF16()
    {
        var body = Encoding.BigEndianUnicode.GetBytes("\uFEFFdata: {a: é}");
        Assert.Equal("é", (string?)BodyDecoder.Decode(body, isYaml: true, ConfigMaps, FieldValidation.Strict)["data"]!["a"]);
    }

    private static string Read(string yaml) => SortedJson.Write(YamlDocuments.ParseFirst(yaml, out _));
}
