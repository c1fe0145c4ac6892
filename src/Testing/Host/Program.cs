using MiniKube.Testing.Host.Serving;

return args switch
{
    ["serve", .. var flags] => await ServeCommand.RunAsync(flags),
    _ => Usage(),
};

int Usage()
{
    var isAsked = args is ["--help" or "-h"];
    (isAsked ? Console.Out : Console.Error).WriteLine("""
        Runs whole control planes with simulated nodes in one unprivileged process.

        Usage: mk-testing-host COMMAND [flags]

        Commands:
          serve            Start and stop clusters for the package MiniKube.Testing, until standard input is closed
        """);
    return isAsked ? 0 : 1;
}
