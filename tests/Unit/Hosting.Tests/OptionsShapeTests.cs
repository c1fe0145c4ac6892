using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using MiniKube.Machinery.Hosting.Logging;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Hosting.Tests;

/// <summary>This project is built without the generator, like any other program that uses the library.</summary>
public sealed class OptionsShapeTests
{
    private static readonly LoggingFlags Expected = new() { Verbosity = 5, Format = LogFormat.Json };

    [Fact]
    public void Generated_options_keep_all_flags_that_were_given() => Assert.Equal(Expected, Bind<LoggingFlags>());

    [Fact]
    public void A_group_in_the_options_of_another_program_needs_no_setter() => Assert.Equal(Expected, Bind<OwnOptions>().Logging);

    [Fact]
    public void Trimming_is_told_to_keep_the_options_of_another_program() =>
        Assert.All(typeof(FlagBinder).GetMethods().Where(method => method.Name == nameof(FlagBinder.Bind)), bind => Assert.Equal(
            DynamicallyAccessedMemberTypes.PublicProperties | DynamicallyAccessedMemberTypes.PublicParameterlessConstructor,
            bind.GetGenericArguments()[0].GetCustomAttribute<DynamicallyAccessedMembersAttribute>()?.MemberTypes));

    private static T Bind<T>()
        where T : class => FlagBinder.Bind<T>("test", ["-v", "5", "--logging-format=json"], "T", _ => null).Options!;

    private sealed class OwnOptions
    {
        [FlagGroup]
        public LoggingFlags Logging { get; } = new();
    }
}
